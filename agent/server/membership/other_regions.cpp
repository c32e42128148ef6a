// Stores the servers of other regions in a file, encoded as a join handshake. See
// other_regions.hpp.
#include "agent/server/membership/other_regions.hpp"

#include <algorithm>
#include <utility>

#include "agent/log/log.hpp"
#include "engine/membership/wire.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t regions_file_bytes_max = std::size_t{4} << 20;

bool has_same_join_address(const membership::RemoteServer& one,
                           const membership::RemoteServer& other) {
    return one.card.id == other.card.id && one.card.join_address == other.card.join_address;
}

}  // namespace

OtherRegions::OtherRegions(std::string file, membership::Card self)
    : file_{std::move(file)}, self_{std::move(self)} {
    const auto bytes = io::read_file(file_, 0, regions_file_bytes_max);
    if (!bytes && bytes.error().code == Errc::not_found) return;
    const auto message = bytes.and_then(membership::decode);
    if (const auto* hello = message ? std::get_if<membership::Hello>(&*message) : nullptr) {
        for (const membership::Card& card : hello->known) servers_.push_back({card, false});
        return;
    }
    log(LogLevel::warn, "server.join",
        file_ + " cannot be read; join the other regions again with `drover server join`");
}

std::vector<membership::RemoteServer> OtherRegions::servers() const {
    const std::lock_guard lock{mutex_};
    return servers_;
}

void OtherRegions::update(std::vector<membership::RemoteServer> servers) {
    membership::Hello saved{self_, {}, false};
    {
        const std::lock_guard lock{mutex_};
        const bool is_saved = std::ranges::equal(servers_, servers, has_same_join_address);
        servers_ = std::move(servers);
        if (is_saved) return;
        for (const membership::RemoteServer& one : servers_) saved.known.push_back(one.card);
    }
    if (const auto written = io::write_file_durably(file_, membership::encode(saved)); !written)
        log(LogLevel::warn, "server.join", written.error().message);
}

}  // namespace drover::agent
