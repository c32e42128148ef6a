// Stores the servers of other regions in a file, encoded as a join handshake. See
// other_regions.hpp.
#include "agent/server/membership/other_regions.hpp"

#include <algorithm>
#include <utility>

#include "agent/log/log.hpp"
#include "engine/membership/wire.hpp"
#include "engine/schema/federation.pb.h"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t regions_file_bytes_max = std::size_t{4} << 20;

bool is_stored_alike(const membership::RemoteServer& one, const membership::RemoteServer& other) {
    return one.card.id == other.card.id && one.card.join_address == other.card.join_address &&
           one.cluster_id == other.cluster_id;
}

}  // namespace

OtherRegions::OtherRegions(std::string file, membership::Card self)
    : file_{std::move(file)}, self_{std::move(self)} {
    const auto bytes = io::read_file(file_, 0, regions_file_bytes_max);
    if (!bytes && bytes.error().code == Errc::not_found) return;
    const auto message = bytes.and_then(membership::decode);
    if (const auto* hello = message ? std::get_if<membership::Hello>(&*message) : nullptr) {
        for (const membership::Card& card : hello->known) servers_.push_back({card, false});
        // Since release 0.4.0 each card has a sighting, in the same order.
        if (!hello->gossip || hello->gossip->sightings_size() != std::ssize(servers_)) return;
        for (auto server = servers_.begin(); const auto& sighting : hello->gossip->sightings())
            server++->cluster_id = sighting.cluster_id();
        return;
    }
    log(LogLevel::warn, "server.join",
        file_ + " cannot be read; join the other regions again with `drover server join`");
}

void OtherRegions::update(std::vector<membership::RemoteServer> servers) {
    std::erase_if(servers, [&](const membership::RemoteServer& one) {
        return one.has_left || one.card.region == self_.region;
    });
    if (std::ranges::equal(servers_, servers, is_stored_alike)) return;
    servers_ = std::move(servers);
    const auto gossip = std::make_shared<schema::Gossip>();
    membership::Hello saved{self_, {}, false, gossip};
    for (const membership::RemoteServer& one : servers_) {
        saved.known.push_back(one.card);
        gossip->add_sightings()->set_cluster_id(one.cluster_id);
    }
    if (const auto written = io::write_file_durably(file_, membership::encode(saved)); !written)
        log(LogLevel::warn, "server.join", written.error().message);
}

}  // namespace drover::agent
