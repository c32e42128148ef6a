#include "sim/run/regions/wan.hpp"

#include <algorithm>

#include "sim/run/regions/gateway_host.hpp"

namespace drover::sim {

GatewayHost* SimulatedRegion::running_host(std::uint64_t preferred) const {
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        GatewayHost& host = *hosts[(preferred + i) % hosts.size()];
        if (host.runs()) return &host;
    }
    return nullptr;
}

bool Wan::is_cut(ServerPlace from, ServerPlace to) const {
    const World& world = *regions[from.cluster].world;
    if (from.cluster == to.cluster) return world.network.cut(from.server, to.server);
    return std::ranges::any_of(cuts_, [&](const RegionStep& cut) {
        const auto blocks = [&](ServerPlace near, ServerPlace far) {
            return near.cluster == cut.in && cut.server.value_or(near.server) == near.server &&
                   cut.to.value_or(far.cluster) == far.cluster;
        };
        return world.now() < Instant{cut.at + cut.lasting} &&
               (blocks(from, to) || (!cut.one_way && blocks(to, from)));
    });
}

bool Wan::send(ServerPlace from, ServerPlace to, std::function<void(GatewayHost&)> arrive) {
    if (is_cut(from, to)) return false;
    const Duration delay =
        from.cluster == to.cluster ? std::chrono::milliseconds{1} : delay_.draw(prng_);
    regions[to.cluster].world->at(regions[from.cluster].world->now() + delay,
                                  [host = regions[to.cluster].hosts[to.server].get(),
                                   arrive = std::move(arrive)](World&) { arrive(*host); });
    return true;
}

const SimulatedRegion* Wan::find(const std::string& region) const {
    const auto found = std::ranges::find(regions, region, &SimulatedRegion::name);
    return found == regions.end() ? nullptr : &*found;
}

}  // namespace drover::sim
