#include "agent/rpc/known_servers.hpp"

#include <sstream>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t file_size_max = 1 << 20;
constexpr const char* told = "told ";
constexpr const char* known = "known ";

std::string lines(const char* word, const std::vector<std::string>& addresses) {
    std::string text;
    for (const auto& address : addresses) text += word + address + "\n";
    return text;
}

}  // namespace

std::vector<std::string> KnownServers::load() const {
    const auto text = io::read_file(file_, 0, file_size_max);
    const std::string expected = lines(told, configured_);
    if (!text || !text->starts_with(expected)) return {};
    std::vector<std::string> servers;
    std::istringstream rest{text->substr(expected.size())};
    for (std::string line; std::getline(rest, line);) {
        if (!line.starts_with(known)) return {};  // it was told of more servers then
        servers.push_back(line.substr(std::string_view{known}.size()));
    }
    return servers;
}

void KnownServers::save(const std::vector<std::string>& servers) const {
    const auto written =
        io::write_file_durably(file_, lines(told, configured_) + lines(known, servers));
    if (!written) log(LogLevel::warn, "client", written.error().message);
}

}  // namespace drover::agent
