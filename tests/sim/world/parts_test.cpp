// Tests that the parts of a world are found by type, notified in order, and copied with the world.
#include "sim/world/parts.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "sim/run/assembly.hpp"
#include "sim/run/scenario_file.hpp"

namespace drover::sim {
namespace {

struct CountingPart : Part {
    int count = 0;
};
struct DerivedCountingPart : CountingPart {};

template <int Number>
class RecordingObserver : public Observer {
public:
    explicit RecordingObserver(std::vector<int>& calls) : calls_{&calls} {}
    void poll(World& /*world*/) override { calls_->push_back(Number); }

private:
    std::vector<int>* calls_;
};

TEST(Parts, finds_a_part_by_its_type_and_by_its_interface) {
    Parts parts;
    parts.add<CountingPart>(DerivedCountingPart{});
    EXPECT_EQ(&parts.get<CountingPart>(), &parts.get<DerivedCountingPart>());
}

TEST(Parts, a_copy_has_its_own_parts) {
    Parts parts;
    parts.add(CountingPart{});
    parts.get<CountingPart>().count = 1;
    Parts copy = parts;
    EXPECT_EQ(copy.get<CountingPart>().count++, 1);
    EXPECT_EQ(parts.get<CountingPart>().count, 1);
}

TEST(Parts, observers_are_notified_in_the_order_in_which_they_were_added) {
    std::vector<int> calls;
    Parts parts;
    parts.add(RecordingObserver<2>{calls});
    parts.add(CountingPart{});
    parts.add(RecordingObserver<1>{calls});
    const Scenario scenario;
    Background background{0};
    World world{scenario, 1, Trace{nullptr}, background, std::move(parts)};
    world.notify(&Observer::poll);
    EXPECT_EQ(calls, (std::vector<int>{2, 1}));
}

TEST(Parts, a_copied_world_has_the_same_future) {
    const auto scenario = read_scenario(R"(
format: sim/1
name: copy
cluster: {servers: 3, nodes: [{count: 2}]}
load:
  - job: {id: web, count: 2, at: 1s, every: 4s}
  - client: {kind: cas-register, count: 2, keys: 2}
timeline: [{at: 8s, do: crash, target: leader, restart: 2s}]
)",
                                        "copy.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    const auto run_until = [](World& world, int seconds) {
        const Instant end{std::chrono::seconds{seconds}};
        while (world.has_future() && world.next_event_at() <= end) world.advance();
    };
    Background background{0};
    World world = make_world(*scenario, 1, Trace{nullptr}, background);
    for (ServerProcess& server : world.servers) server.start(world);
    for (NodeProcess& node : world.nodes) node.start(world);
    world.start_parts();
    run_until(world, 5);

    World copy = world;
    const std::uint64_t events_at_copy = world.trace.count();
    run_until(world, 15);
    run_until(copy, 15);
    EXPECT_GT(copy.trace.count(), events_at_copy);
    EXPECT_EQ(copy.trace.hash(), world.trace.hash());
    EXPECT_FALSE(copy.failure());
}

}  // namespace
}  // namespace drover::sim
