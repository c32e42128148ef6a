// A node that refuses plans again and again is left out, and a mistake of ours leaves out no more
// than a few. nomad-semantics 2.5.3.
#include "engine/control/evaluations/refusals.hpp"

#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

Config strict(std::uint32_t refusals) {
    Config config;
    config.leaves_out_refusing_nodes = true;
    config.refusals_max = refusals;
    return config;
}

TEST(Refusals, count_within_the_window_alone) {
    Refusals refusals{strict(3)};
    Instant now{minute};
    EXPECT_FALSE(refusals.note(node_id(1), now));
    EXPECT_FALSE(refusals.note(node_id(1), now + minute));
    EXPECT_FALSE(refusals.note(node_id(2), now + minute)) << "each by itself";
    EXPECT_FALSE(refusals.note(node_id(1), now + 5 * minute + second)) << "the first is forgotten";
    EXPECT_TRUE(refusals.note(node_id(1), now + 6 * minute));
    EXPECT_FALSE(refusals.note(node_id(1), now + 6 * minute)) << "counted anew";
}

TEST(Refusals, mean_nothing_unless_the_configuration_says_so) {
    Refusals refusals{Config{}};
    for (int i = 0; i < 1000; ++i) EXPECT_FALSE(refusals.note(node_id(1), Instant{}));
}

TEST(Refusals, leave_out_ten_nodes_at_once_and_then_one_in_six_minutes) {
    Refusals refusals{strict(1)};
    const auto left_out = [&](Instant now, std::uint32_t first) {
        int count = 0;
        for (std::uint32_t node = first; node < first + 30; ++node) {
            count += refusals.note(node_id(node), now) ? 1 : 0;
        }
        return count;
    };
    const Instant start{minute};
    EXPECT_EQ(left_out(start, 100), 10);
    EXPECT_EQ(left_out(start + 5 * minute, 200), 0);
    EXPECT_EQ(left_out(start + 30 * minute, 300), 5);
}

TEST(Refusals, are_remembered_of_fifty_nodes_and_forgotten_of_the_quietest) {
    Refusals refusals{strict(2)};
    const Instant start{minute};
    for (std::uint32_t node = 1; node <= 51; ++node) {
        EXPECT_FALSE(refusals.note(node_id(node), start + node * second));
    }
    EXPECT_TRUE(refusals.note(node_id(51), start + minute));
    EXPECT_TRUE(refusals.note(node_id(2), start + minute));
    EXPECT_FALSE(refusals.note(node_id(1), start + minute)) << "of this one nothing is known";
}

// A plan that gives node 1 more than it has: a scheduler that is wrong about one node.
std::shared_ptr<const schema::SchedulerOutput> overfull(const PlanWanted& wanted) {
    schema::SchedulerOutput output;
    *output.mutable_evaluation() = *wanted.evaluation;
    output.mutable_evaluation()->set_status("complete");
    auto& list = *output.mutable_plan()->add_placements();
    list.set_node_id(node_id(1).raw());
    auto& allocation = *list.add_allocations();
    allocation.set_id(node_id(77).raw());
    allocation.set_namespace_("default");
    allocation.set_job_id("web");
    allocation.set_job_create_index(wanted.view.job({"default", "web"})->create_index());
    auto& task = *allocation.mutable_allocated_resources()->add_tasks();
    task.mutable_cpu()->set_cpu_shares(1'000'000);
    return std::make_shared<const schema::SchedulerOutput>(std::move(output));
}

// What the leader says of nodes after four plans that node 1 refused.
std::vector<EntryPtr> marks_after_refusals(Harness& harness) {
    harness.register_job(make_job("web", 1));
    harness.add_evaluation("web");
    const Moment moment{Instant{minute}, harness.wall};
    Leader leader{strict(4), state::StateConfig{}, Prng{1}, harness.view(), moment};
    std::vector<EntryPtr> marks;
    for (int attempt = 0; attempt < 4; ++attempt) {
        const Orders orders = leader.work(harness.view(), moment);
        EXPECT_TRUE(orders.plan) << attempt;
        if (!orders.plan) break;
        leader.plan_computed(orders.plan->work, overfull(*orders.plan));
    }
    for (const EntryPtr& entry : leader.work(harness.view(), moment).proposals) {
        if (entry->has_change_node_eligibility()) marks.push_back(entry);
    }
    return marks;
}

TEST(Refusals, a_node_that_refused_too_often_is_marked_and_says_why) {
    Harness harness;
    harness.add_nodes(2);
    const auto marks = marks_after_refusals(harness);
    ASSERT_EQ(marks.size(), 1U);
    harness.apply(*marks[0]);
    const auto node = harness.view().node(node_id(1));
    EXPECT_EQ(node->scheduling_eligibility(), "ineligible");
    EXPECT_EQ(node->events().rbegin()->subsystem(), "Scheduler");
    EXPECT_EQ(harness.view().node(node_id(2))->scheduling_eligibility(), "eligible");
}

TEST(Refusals, are_told_to_the_host_until_it_has_looked) {
    Harness harness;
    harness.add_nodes(2);
    harness.register_job(make_job("web", 1));
    harness.add_evaluation("web");
    const Moment moment{Instant{minute}, harness.wall};
    Leader leader{Config{}, state::StateConfig{}, Prng{1}, harness.view(), moment};
    const Orders first = leader.work(harness.view(), moment);
    ASSERT_TRUE(first.plan);
    leader.plan_computed(first.plan->work, overfull(*first.plan));
    EXPECT_TRUE(leader.work(harness.view(), moment).proposals.empty());
    EXPECT_EQ(leader.doings().refusing_nodes, std::vector{node_id(1)});
    ASSERT_EQ(leader.doings().plans.size(), 1U);
    EXPECT_FALSE(leader.doings().plans[0].is_empty);
    EXPECT_EQ(leader.doings().plans[0].index, 0U);
    leader.forget_doings();
    EXPECT_TRUE(leader.doings().refusing_nodes.empty() && leader.doings().plans.empty());
}

TEST(Refusals, say_nothing_against_a_node_that_takes_no_plans_anyway) {
    Harness harness;
    harness.add_nodes(2);
    harness.set_eligibility(1, "ineligible");
    EXPECT_TRUE(marks_after_refusals(harness).empty());
}

}  // namespace
}  // namespace drover::control
