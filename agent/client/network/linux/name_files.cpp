#include "agent/client/network/name_files.hpp"

#include <sstream>

#include "engine/base/strings.hpp"
#include "io/os/files/posix.hpp"

namespace drover::network {
namespace {

constexpr std::size_t name_file_bytes_max = 1U << 20U;

Dns parse(std::string_view text) {
    Dns dns;
    std::istringstream lines{std::string{text}};
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words{line};
        std::string key, word;
        words >> key;
        std::vector<std::string> values;
        while (words >> word) values.push_back(word);
        if (key == "nameserver" && !values.empty()) dns.servers.push_back(values.front());
        // The last "search" or "domain" line wins.
        if (key == "search" || key == "domain") dns.searches = values;
        if (key == "options") dns.options.insert(dns.options.end(), values.begin(), values.end());
    }
    return dns;
}

void add_line(std::string& text, const std::string& key, const std::vector<std::string>& values) {
    if (!values.empty()) text += key + " " + joined(values, " ") + "\n";
}

bool is_loopback(const std::string& address) {
    return address.starts_with("127.") || address == "::1";
}

}  // namespace

std::string resolv_conf(const Dns& requested, std::string_view of_host) {
    const Dns host = parse(of_host);
    const auto or_host = [](const auto& own, const auto& otherwise) {
        return own.empty() ? otherwise : own;
    };
    std::string text;
    add_line(text, "search", or_host(requested.searches, host.searches));
    for (const auto& server : or_host(requested.servers, host.servers))
        text += "nameserver " + server + "\n";
    add_line(text, "options", or_host(requested.options, host.options));
    return text;
}

std::string resolv_conf_of_host() {
    const std::string text =
        drivers::read_file("/etc/resolv.conf", name_file_bytes_max).value_or("");
    for (const auto& server : parse(text).servers) {
        if (!is_loopback(server)) return text;
    }
    // systemd-resolved lists its upstream servers in this file.
    return drivers::read_file("/run/systemd/resolve/resolv.conf", name_file_bytes_max)
        .value_or(text);
}

std::string hosts_file(const std::vector<std::string>& addresses, const std::string& hostname) {
    std::string text =
        "127.0.0.1 localhost\n"
        "::1 localhost ip6-localhost ip6-loopback\n";
    if (addresses.empty()) text += "127.0.1.1 " + hostname + "\n";
    for (const auto& address : addresses) text += address + " " + hostname + "\n";
    return text;
}

}  // namespace drover::network
