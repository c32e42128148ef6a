// Tests that an idle cluster writes no log entries, and that the idle check reports an unexpected
// entry.
#include "sim/run/quiescence.hpp"

#include <gtest/gtest.h>

#include "sim/run/assembly.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

void live_for(World& world, Duration time) {
    const Instant end = world.now() + time;
    while (world.has_future() && world.next_event_at() <= end) world.advance();
}

TEST(IdleCheck, reports_an_entry_without_a_cause) {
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

    const IdleCheck rest{world};
    live_for(world, std::chrono::seconds{40});
    EXPECT_EQ(rest.work_done(world), "");
    // The check does not know about this request, so the entry looks like the work of a loop in the
    // engine.
    world.part<Workload>().register_again(world, "web", {.count = 0});
    live_for(world, std::chrono::seconds{1});
    EXPECT_EQ(rest.work_done(world).substr(0, 12), "register_job");
}

}  // namespace
}  // namespace drover::sim
