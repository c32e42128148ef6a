// Who plans what: the leader's own lane, those of workers beside it, and what happens to a plan
// that a worker does not bring to its end.
#include "engine/control/evaluations/lanes.hpp"

#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "engine/scheduler/plan.hpp"
#include "tests/engine/control/led.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;
using scheduler::NodePart;

constexpr Worker first{0, 2}, second_one{0, 3};

schema::SchedulerOutput plan_of(const PlanWanted& wanted) {
    scheduler::PlanInputs inputs;
    inputs.wall = wanted.wall;
    inputs.seed = wanted.seed;
    inputs.nodes = wanted.nodes;
    return scheduler::plan(wanted.view, *wanted.evaluation, inputs);
}

struct LanesTest : ::testing::Test {
    LanesTest() { config.nodes_per_lane = 10; }

    void begin(std::uint32_t nodes) {
        harness.add_nodes(nodes);
        lanes.emplace(config);
        lanes->offer({first, second_one});
    }
    void enqueue(schema::Job job) {
        const std::string id = job.id();
        harness.register_job(std::move(job));
        broker.enqueue(harness.add_evaluation(id), now, harness.wall);
    }
    std::optional<PlanWanted> take_up() {
        const bool may = lanes->may_take_up(broker, harness.view(), now);
        auto wanted = lanes->take_up(broker, harness.view(), {now, harness.wall}, prng);
        EXPECT_EQ(may, wanted.has_value());
        return wanted;
    }
    // What it leads to is applied.
    std::size_t answer(const PlanWanted& wanted) { return answer(wanted, plan_of(wanted)); }
    std::size_t answer(const PlanWanted& wanted, const schema::SchedulerOutput& output) {
        const auto entries =
            lanes->plan_computed(wanted.work, output, harness.view(), {harness.wall, prng});
        for (const EntryPtr& entry : entries) {
            harness.apply(*entry);
            lanes->applied(state::to_uuid(entry->request_id()));
        }
        return entries.size();
    }

    Harness harness;
    Config config;
    Broker broker{config};
    std::optional<Lanes> lanes;
    Prng prng{7};
    Instant now{};
};

TEST_F(LanesTest, with_few_nodes_the_leader_plans_alone) {
    begin(19);
    enqueue(make_job("a", 1));
    enqueue(make_job("b", 1));
    const auto own = take_up();
    ASSERT_TRUE(own);
    EXPECT_FALSE(own->worker);
    EXPECT_TRUE(own->nodes.is_all());
    EXPECT_FALSE(take_up());
}

TEST_F(LanesTest, what_waits_meanwhile_goes_to_workers_each_with_nodes_of_its_own) {
    begin(30);
    for (const char* id : {"a", "b", "c", "d", "e"}) enqueue(make_job(id, 1));
    const auto own = take_up(), other = take_up(), third = take_up();
    ASSERT_TRUE(own && other && third);
    EXPECT_FALSE(own->worker);
    EXPECT_TRUE(own->nodes.is_all()) << "nobody was there to keep out of the way of";
    EXPECT_EQ(other->worker, first);
    EXPECT_EQ(other->nodes, (NodePart{1, 3}));
    EXPECT_EQ(third->worker, second_one);
    EXPECT_EQ(third->nodes, (NodePart{2, 3}));
    EXPECT_FALSE(take_up()) << "everybody is busy";
    EXPECT_EQ(answer(*own), 1U);
    const auto next = take_up();
    ASSERT_TRUE(next);
    EXPECT_FALSE(next->worker);
    EXPECT_EQ(next->nodes, (NodePart{0, 3}));
    EXPECT_EQ(answer(*third) + answer(*other), 2U);
    for (const char* id : {"a", "b", "c"}) EXPECT_EQ(harness.live(id).size(), 1U) << id;
}

TEST_F(LanesTest, a_job_to_which_all_nodes_matter_waits_for_the_leader_and_keeps_its_turn) {
    begin(30);
    enqueue(make_job("a", 1));
    auto spread = make_job("wide", 1);
    spread.add_spreads()->set_attribute("${node.datacenter}");
    enqueue(std::move(spread));
    enqueue(make_job("c", 1));
    const auto own = take_up();
    ASSERT_TRUE(own);
    EXPECT_FALSE(take_up());
    EXPECT_EQ(answer(*own), 1U);
    const auto wide = take_up();
    ASSERT_TRUE(wide);
    EXPECT_EQ(wide->evaluation->job_id(), "wide");
    EXPECT_FALSE(wide->worker);
    EXPECT_TRUE(take_up()->worker);
}

TEST_F(LanesTest, what_finds_no_room_in_a_part_is_planned_again_on_all_nodes) {
    begin(30);
    enqueue(make_job("small", 1));
    enqueue(make_job("large", 30 * 8 - 1));  // eight fit on a node
    const auto own = take_up(), part = take_up();
    ASSERT_TRUE(own && part);
    EXPECT_EQ(answer(*own), 1U);
    EXPECT_EQ(answer(*part), 0U);
    EXPECT_TRUE(lanes->working_on(id_of(*part->evaluation)));
    const auto again = take_up();
    ASSERT_TRUE(again);
    EXPECT_FALSE(again->worker);
    EXPECT_TRUE(again->nodes.is_all());
    EXPECT_EQ(answer(*again), 1U);
    EXPECT_EQ(harness.live("large").size(), 239U);
    for (const auto& row : harness.view().evaluations()) EXPECT_NE(row->status(), "blocked");
}

TEST_F(LanesTest, a_worker_that_keeps_silent_is_left_alone_and_its_plan_is_made_by_the_leader) {
    begin(20);
    for (const char* id : {"a", "b", "c"}) enqueue(make_job(id, 1));
    const auto own = take_up(), silent = take_up();
    ASSERT_TRUE(own && silent);
    EXPECT_EQ(answer(*own), 1U);
    now += config.worker_timeout;
    EXPECT_EQ(lanes->next_deadline(), now);
    lanes->pass_time(now);
    const auto again = take_up();
    ASSERT_TRUE(again);
    EXPECT_EQ(again->evaluation, silent->evaluation);
    EXPECT_FALSE(again->worker);
    EXPECT_EQ(answer(*silent), 0U) << "too late";
    EXPECT_FALSE(take_up()) << "two lanes, and the other one rests";
    EXPECT_EQ(answer(*again), 1U);
    EXPECT_EQ(harness.live("b").size(), 1U);
    ASSERT_TRUE(take_up());
    enqueue(make_job("d", 1));
    EXPECT_FALSE(take_up());
    now += config.worker_rest;
    EXPECT_EQ(take_up()->worker, first);
}

TEST_F(LanesTest, whoever_was_overtaken_by_another_lane_may_try_as_often_as_it_takes) {
    config.service_plan_attempts = 1;
    begin(1);
    enqueue(make_job("a", 5));
    const auto own = take_up();
    harness.run(make_job("quicker", 8));
    EXPECT_EQ(answer(*own), 0U);
    EXPECT_TRUE(lanes->take_refusing().empty()) << "nothing is wrong with the node";
    const auto again = take_up();
    ASSERT_TRUE(again);
    EXPECT_EQ(answer(*again), 1U);
    EXPECT_EQ(harness.view().evaluation(id_of(*own->evaluation))->status(), "complete");
}

TEST_F(LanesTest, an_evaluation_that_is_handed_out_again_makes_its_earlier_plan_void) {
    config.worker_timeout = config.evaluation_nack_timeout * 2;
    begin(20);
    enqueue(make_job("a", 1));
    enqueue(make_job("b", 1));
    const auto own = take_up(), slow = take_up();
    ASSERT_TRUE(own && slow);
    EXPECT_EQ(answer(*own), 1U);
    now += config.evaluation_nack_timeout;
    broker.pass_time(now);
    now += config.evaluation_nack_delay_first;
    broker.pass_time(now);
    std::optional<PlanWanted> anew = take_up();
    if (anew && anew->evaluation->job_id() == "a") anew = take_up();
    ASSERT_TRUE(anew);
    EXPECT_EQ(anew->evaluation->job_id(), "b");
    EXPECT_EQ(answer(*anew), 1U);
    EXPECT_EQ(answer(*slow), 0U);
    EXPECT_EQ(harness.live("b").size(), 1U);
}

// Both took the last room of the only node. They come back in one step, and are checked one after
// the other, each on what the one before leads to.
TEST(LeaderLanes, plans_that_come_back_together_do_not_fill_a_node_twice) {
    Harness harness;
    harness.add_nodes(1);
    schema::Entry asked;
    for (const char* id : {"a", "b"}) {
        harness.register_job(make_job(id, 5));
        *asked.mutable_upsert_evaluations()->add_evaluations() = harness.make_evaluation(id);
    }
    harness.apply(std::move(asked));
    Config config;
    config.nodes_per_lane = 1;
    testing::Led led{harness.view(), config};
    led.leader().offer({first});
    const Orders own = led.work();
    ASSERT_TRUE(own.plan);
    EXPECT_FALSE(led.work().plan) << "one node is no room for two lanes";

    schema::Entry tiny;
    auto& node = *tiny.mutable_register_node()->mutable_node();
    node = make_node(2);
    node.mutable_node_resources()->mutable_cpu()->set_cpu_shares(1);
    led.apply(std::move(tiny));
    const Orders other = led.work();
    ASSERT_TRUE(other.plan);
    for (const Orders* orders : {&own, &other}) {
        PlanWanted wanted = *orders->plan;
        wanted.nodes = {};
        led.compute(wanted);
    }
    for (Orders orders = led.work(); !orders.proposals.empty(); orders = led.work()) {
        for (const EntryPtr& entry : orders.proposals) led.apply_shared(entry);
    }
    EXPECT_EQ(led.view().usage(node_id(1)).allocations, 5);
}

}  // namespace
}  // namespace drover::control
