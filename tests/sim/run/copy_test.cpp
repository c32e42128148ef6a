// Copies drawn worlds, so that every kind of workload and fault is in some copy.
#include <gtest/gtest.h>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

std::uint64_t hash_a_minute_later(World world) {
    const Instant end = world.now() + std::chrono::minutes{1};
    while (world.has_future() && world.next_event_at() <= end) world.advance();
    return world.trace.hash();
}

TEST(WorldCopy, HasTheSameFutureAndLeavesTheOriginalAlone) {
    const ScenarioFile swarm =
        read_scenario_file(DROVER_SOURCE_DIR "/scenarios/swarm-of-everything.yaml").value();
    for (std::uint64_t seed = 1; seed <= 15; ++seed) {
        const auto compare = [seed](World& world) {
            const std::uint64_t first = hash_a_minute_later(world);
            EXPECT_NE(first, world.trace.hash());
            EXPECT_EQ(hash_a_minute_later(world), first) << seed;
        };
        const Scenario drawn = drawn_scenario(swarm.scenario, seed).value().scenario;
        if (drawn.regions) continue;  // the worlds of a federation share their gateways
        (void)run(drawn, seed, RunOptions{.until = std::chrono::seconds{25}, .at_end = compare});
    }
}

}  // namespace

}  // namespace drover::sim
