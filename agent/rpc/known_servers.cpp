#include "agent/rpc/known_servers.hpp"

#include <sstream>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t file_size_max = 1 << 20;
constexpr const char* configured_prefix = "told ";
constexpr const char* learned_prefix = "known ";

std::string lines(const char* word, const std::vector<std::string>& addresses) {
    std::string text;
    for (const auto& address : addresses) text += word + address + "\n";
    return text;
}

}  // namespace

std::vector<std::string> KnownServers::load() const {
    const auto text = io::read_file(file_, 0, file_size_max);
    const std::string expected = lines(configured_prefix, configured_);
    if (!text || !text->starts_with(expected)) return {};
    std::vector<std::string> servers;
    std::istringstream rest{text->substr(expected.size())};
    for (std::string line; std::getline(rest, line);) {
        // the configured list was longer when it was saved
        if (!line.starts_with(learned_prefix)) return {};
        servers.push_back(line.substr(std::string_view{learned_prefix}.size()));
    }
    return servers;
}

void KnownServers::save(const std::vector<std::string>& servers) const {
    const auto written = io::write_file_durably(
        file_, lines(configured_prefix, configured_) + lines(learned_prefix, servers));
    if (!written) log(LogLevel::warn, "client", written.error().message);
}

}  // namespace drover::agent
