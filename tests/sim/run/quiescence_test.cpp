// Where nothing happens, a cluster writes nothing; and what it writes all the same is told.
#include "sim/run/quiescence.hpp"

#include <gtest/gtest.h>

#include "sim/cluster/world.hpp"
#include "sim/run/assembly.hpp"
#include "sim/scenario/scenario_reader.hpp"
#include "sim/workloads/workload.hpp"

namespace drover::sim {
namespace {

void live_for(World& world, Duration time) {
    const Instant end = world.now() + time;
    while (world.has_future() && world.next_event_at() <= end) world.advance();
}

TEST(Rest, ends_with_the_first_entry_that_nothing_asked_for) {
    const auto scenario = read_scenario(
        "format: sim/1\nname: rest\ncluster: {servers: 1, nodes: [{count: 1}]}\n"
        "load: [{job: {id: web, count: 0, at: 59s}}]\n",
        "rest.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    Background background{0};
    World world = make_world(*scenario, 1, Trace{nullptr}, background);
    world.servers[0].start(world);
    world.nodes[0].start(world);
    live_for(world, std::chrono::seconds{10});
    ASSERT_NE(world.leader(), nullptr);

    const Rest rest{world};
    live_for(world, std::chrono::seconds{40});
    EXPECT_EQ(rest.work_done(world), "");
    // Nobody tells the judge of this wish, as nobody would of a loop in the engine.
    world.part<Workload>().register_again(world, "web", 0, false, "");
    live_for(world, std::chrono::seconds{1});
    EXPECT_EQ(rest.work_done(world).substr(0, 12), "register_job");
}

}  // namespace
}  // namespace drover::sim
