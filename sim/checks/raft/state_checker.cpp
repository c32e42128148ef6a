#include "sim/checks/raft/state_checker.hpp"

#include <string>
#include <utility>

#include "engine/state/view.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void StateChecker::server_stepped(World& world, const ServerProcess& server) {
    const state::StateView& view = server.view();
    const std::uint64_t index = view.applied_index();
    std::uint64_t& last = last_[server.number()];
    if (index == last) return;
    last = index;
    const state::Digest digest = view.digest();
    world.trace.event(world.now(), "applied", server.number() + 1, index, digest.low);
    const auto [seen, first] = digests_.try_emplace(index, Seen{digest, server.number()});
    if (!first) world.judge("digest");
    if (!first && seen->second.digest != digest) {
        world.fail("digest", "at index " + std::to_string(index) + " server " +
                                 std::to_string(server.number() + 1) + " has the digest " +
                                 digest.text() + ", server " +
                                 std::to_string(seen->second.server + 1) + " had " +
                                 seen->second.digest.text());
    }
    if (!server.release().empty()) return;
    // Blocking queries compare these indexes, on whichever server they arrive.
    std::uint64_t sum = 0;
    for (const std::uint64_t one : view.tables().last_index) sum += one;
    const std::uint64_t earlier = std::exchange(seen->second.table_indexes, sum);
    if (earlier != 0 && earlier != sum) {
        world.fail("digest", "at index " + std::to_string(index) + " server " +
                                 std::to_string(server.number() + 1) +
                                 " has other indexes of its tables than another server had");
    }
}

}  // namespace drover::sim
