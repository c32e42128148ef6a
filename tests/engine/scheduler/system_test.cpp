// System and sysbatch jobs: once on every node that can hold them, and what changes that.
#include <set>

#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

schema::Job system_job(const std::string& type = "system") {
    schema::Job job = make_job("agent", 1, type);
    group_of(job).clear_reschedule_policy();
    return job;
}

std::size_t live_on(const Harness& harness, std::uint32_t node) {
    std::size_t count = 0;
    for (const auto& row : harness.live("agent")) count += row->node_id == node_id(node) ? 1U : 0U;
    return count;
}

TEST(System, every_eligible_node_runs_it_once_and_a_new_node_gets_it_too) {
    Harness harness;
    harness.add_nodes(4);
    harness.set_eligibility(3, "ineligible");
    const auto output = harness.run(system_job());
    EXPECT_EQ(output.evaluation().status(), "complete");
    EXPECT_TRUE(output.evaluation().failed_tg_allocs().empty());
    EXPECT_EQ(harness.live("agent").size(), 3U);
    EXPECT_EQ(live_on(harness, 3), 0U);
    for (const auto& row : harness.live("agent")) EXPECT_EQ(row->body.name(), "agent.web[0]");

    harness.add(make_node(5));
    harness.set_eligibility(3, "eligible");
    harness.evaluate("agent", "system");
    EXPECT_EQ(harness.live("agent").size(), 5U);
    EXPECT_EQ(live_on(harness, 5), 1U);
    const auto again = harness.evaluate("agent", "system");
    EXPECT_EQ(desired(again).ignore(), 5U);
    EXPECT_TRUE(again.plan().placements().empty());
}

TEST(System, an_ineligible_node_keeps_its_version_until_it_is_eligible_again) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(system_job());
    harness.set_eligibility(1, "ineligible");
    harness.evaluate("agent", "system");
    EXPECT_EQ(live_on(harness, 1), 1U);
    auto changed = system_job();
    changed.mutable_task_groups(0)->mutable_tasks(0)->mutable_resources()->set_cpu(600);
    harness.run(std::move(changed));
    EXPECT_EQ(live_on(harness, 1), 1U);
    harness.make_healthy("agent");
    harness.set_eligibility(1, "eligible");
    harness.evaluate("agent", "system");
    for (const auto& row : harness.live("agent")) EXPECT_EQ(row->body.job_version(), 1U);
}

TEST(System, a_node_that_goes_over_to_another_pool_leaves_the_job_behind) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(make_job("agent", 1, "system"));
    auto node = make_node(1);
    node.set_node_pool("gpu");
    harness.add(std::move(node));
    EXPECT_EQ(count_stops(harness.evaluate("agent", "system")), 1);
    ASSERT_EQ(harness.live("agent").size(), 1U);
    EXPECT_EQ(harness.live("agent")[0]->node_id, node_id(2));
}

TEST(System, what_ran_on_a_down_node_is_lost_and_comes_back_with_the_node) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(system_job());
    harness.run_all("agent");
    harness.set_status(1, "down");
    harness.evaluate("agent", "system");
    EXPECT_EQ(harness.live("agent").size(), 1U);
    for (const auto& row : harness.allocations("agent")) {
        if (row->node_id != node_id(1)) continue;
        EXPECT_EQ(row->body.client_status(), "lost");
    }
    harness.set_status(1, "ready");
    harness.evaluate("agent", "system");
    EXPECT_EQ(live_on(harness, 1), 1U);
}

TEST(System, nodes_ruled_out_by_constraints_are_no_failure_unless_none_is_left) {
    Harness harness;
    harness.add_nodes(2);
    auto other = make_node(3);
    other.set_node_class("edge");
    harness.add(other);
    auto job = system_job();
    add_constraint(job, "${node.class}", "=", "edge");
    const auto some = harness.run(job);
    EXPECT_TRUE(some.evaluation().failed_tg_allocs().empty());
    EXPECT_TRUE(some.created().empty());
    EXPECT_EQ(harness.live("agent").size(), 1U);
    const auto again = harness.evaluate("agent", "system");
    EXPECT_TRUE(again.evaluation().failed_tg_allocs().empty());

    job.mutable_constraints(0)->set_r_target("moon");
    job.set_id("nowhere");
    const auto none = harness.run(job);
    ASSERT_EQ(none.evaluation().failed_tg_allocs_size(), 1);
    EXPECT_EQ(none.evaluation().failed_tg_allocs(0).value().nodes_filtered(), 3);
}

TEST(System, distinct_property_takes_each_value_as_often_as_allowed) {
    for (const bool of_job : {true, false}) {
        Harness harness;
        for (std::uint32_t number = 1; number <= 4; ++number) {
            auto node = make_node(number);
            set_meta(node, "rack", number <= 2 ? "r1" : "r2");
            harness.add(std::move(node));
        }
        auto job = system_job();
        auto& constraint = of_job ? *job.add_constraints() : *group_of(job).add_constraints();
        constraint.set_l_target("${meta.rack}");
        constraint.set_operand("distinct_property");
        auto other = group_of(job);
        other.set_name("other");
        *job.add_task_groups() = other;
        harness.run(job);
        std::multiset<std::string> racks;
        for (const auto& row : harness.live("agent")) {
            racks.insert(row->node_id <= node_id(2) ? "r1" : "r2");
        }
        const std::size_t each = of_job ? 1 : 2;
        EXPECT_EQ(racks.count("r1"), each) << (of_job ? "for the whole job" : "for each group");
        EXPECT_EQ(racks.count("r2"), each);
    }
}

TEST(System, a_node_without_room_is_waited_for_by_an_evaluation_of_its_own) {
    Harness harness;
    harness.add_nodes(2);
    auto big = make_job("big", 2);
    big.mutable_task_groups(0)->mutable_tasks(0)->mutable_resources()->set_cpu(3800);
    harness.run(big);
    const auto output = harness.run(system_job());
    EXPECT_EQ(output.evaluation().status(), "complete");
    ASSERT_EQ(output.created_size(), 2);
    std::set<std::string> nodes;
    for (const auto& blocked : output.created()) {
        EXPECT_EQ(blocked.status(), "blocked");
        nodes.insert(blocked.node_id());
    }
    EXPECT_EQ(nodes, (std::set{node_id(1).raw(), node_id(2).raw()}));
    ASSERT_EQ(output.evaluation().failed_tg_allocs_size(), 1);
    EXPECT_EQ(output.evaluation().failed_tg_allocs(0).value().nodes_exhausted(), 2);
    EXPECT_EQ(harness.evaluate("agent", "system").created_size(), 0) << "both wait already";

    harness.deregister("big");
    harness.evaluate("big");
    auto waiting = output.created(0);
    harness.commit(waiting);
    EXPECT_EQ(harness.live("agent").size(), 2U);
}

TEST(System, a_new_version_rolls_over_the_nodes_with_the_stagger_between) {
    Harness harness;
    harness.add_nodes(3);
    auto job = system_job();
    set_update(job, 1);
    group_of(job).mutable_update()->set_stagger(second.count() * 30);
    harness.run(job);
    group_of(job).mutable_tasks(0)->mutable_resources()->set_cpu(600);
    auto output = harness.run(job);
    for (int left = 2; left >= 0; --left) {
        EXPECT_EQ(desired(output).destructive_update(), 1U);
        EXPECT_EQ(harness.live("agent").size(), 3U);
        std::size_t old = 0;
        for (const auto& row : harness.live("agent")) old += row->body.job_version() == 0 ? 1U : 0U;
        EXPECT_EQ(old, static_cast<std::size_t>(left));
        ASSERT_EQ(output.created_size(), left > 0 ? 1 : 0);
        if (left == 0) break;
        EXPECT_EQ(output.created(0).triggered_by(), "rolling-update");
        EXPECT_EQ(output.created(0).wait_until(), harness.wall.value() + second.count() * 30);
        harness.wall = harness.wall + second * 30;
        output = harness.commit(output.created(0));
    }
}

TEST(System, evaluations_in_between_do_not_make_a_stagger_shorter) {
    Harness harness;
    harness.add_nodes(4);
    auto job = system_job();
    set_update(job, 1);
    group_of(job).mutable_update()->set_stagger(second.count() * 30);
    harness.run(job);
    group_of(job).mutable_tasks(0)->mutable_resources()->set_cpu(600);
    harness.wall = harness.wall + second * 60;
    const auto first = harness.run(job);
    ASSERT_EQ(first.created_size(), 1);
    harness.wall = harness.wall + second * 10;
    const auto between = harness.evaluate("agent", "system");
    EXPECT_EQ(harness.live_of_version("agent", 1), 1U);
    EXPECT_EQ(between.created_size(), 0) << "one evaluation at the end of the stagger is enough";
    harness.wall = harness.wall + second * 20;
    harness.commit(first.created(0));
    EXPECT_EQ(harness.live_of_version("agent", 1), 2U);
}

TEST(System, a_node_without_room_for_its_replacement_does_not_halt_the_others) {
    Harness harness;
    harness.add_nodes(3);
    auto job = system_job();
    set_update(job, 1);
    group_of(job).mutable_update()->set_stagger(second.count());
    harness.run(job);
    auto big = make_job("big", 1);
    big.mutable_task_groups(0)->mutable_tasks(0)->mutable_resources()->set_cpu(3300);
    add_constraint(big, "${node.unique.id}", "=", node_id(1).text());
    ASSERT_TRUE(harness.run(big).evaluation().failed_tg_allocs().empty());
    group_of(job).mutable_tasks(0)->mutable_resources()->set_cpu(1000);
    harness.wall = harness.wall + second * 60;
    const auto output = harness.run(job);
    EXPECT_EQ(harness.live("agent").size(), 3U) << "what has no replacement stays";
    EXPECT_EQ(harness.live_of_version("agent", 1), 1U);
    EXPECT_EQ(desired(output).destructive_update(), 1U);
    harness.wall = harness.wall + second;
    harness.evaluate("agent", "system");
    EXPECT_EQ(harness.live_of_version("agent", 1), 2U);
}

TEST(System, what_only_servers_look_at_is_told_in_place) {
    Harness harness;
    harness.add_nodes(2);
    auto job = system_job();
    harness.run(job);
    const auto before = harness.live("agent");
    job.set_priority(70);
    const auto output = harness.run(job);
    EXPECT_EQ(desired(output).in_place_update(), 2U);
    const auto after = harness.live("agent");
    ASSERT_EQ(after.size(), 2U);
    EXPECT_EQ(after[0]->id, before[0]->id);
    EXPECT_EQ(after[0]->body.job_version(), 1U);
}

TEST(System, a_stopped_job_leaves_every_node) {
    Harness harness;
    harness.add_nodes(3);
    harness.run(system_job());
    harness.deregister("agent");
    harness.evaluate("agent", "system");
    EXPECT_TRUE(harness.live("agent").empty());
}

TEST(System, an_allocation_that_is_asked_to_migrate_leaves_a_node_that_drains) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(system_job());
    harness.set_eligibility(1, "ineligible");
    for (const auto& row : harness.live("agent")) {
        if (row->node_id != node_id(1)) continue;
        harness.transition(row, [](schema::DesiredTransition& to) { to.set_migrate(true); });
    }
    harness.evaluate("agent", "system");
    EXPECT_EQ(live_on(harness, 1), 0U);
    EXPECT_EQ(live_on(harness, 2), 1U);
}

TEST(System, an_allocation_that_an_operator_stops_names_its_successor) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(system_job());
    for (int round = 0; round < 2; ++round) {
        const auto stopped = harness.live("agent").at(0);
        harness.transition(stopped, [](schema::DesiredTransition& to) { to.set_migrate(true); });
        harness.evaluate("agent", "system");
        const auto rows = harness.live("agent");
        ASSERT_EQ(rows.size(), 1U);
        EXPECT_EQ(rows[0]->body.previous_allocation(), stopped->id.raw());
    }
}

TEST(Sysbatch, work_that_a_stop_has_interrupted_is_done_when_the_job_runs_again) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(system_job("sysbatch"));
    const auto rows = harness.live("agent");
    harness.deregister("agent");
    harness.evaluate("agent", "sysbatch");
    harness.report(rows[0], "complete");
    harness.report(rows[1], "complete", [](schema::Allocation& report) {
        report.mutable_task_states(0)->add_events()->set_type("Killed");
    });
    harness.run(system_job("sysbatch"));
    ASSERT_EQ(harness.live("agent").size(), 1U);
    EXPECT_EQ(harness.live("agent")[0]->node_id, rows[1]->node_id);
}

TEST(Sysbatch, what_has_ended_on_a_node_is_not_run_again_there) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(system_job("sysbatch"));
    const auto rows = harness.live("agent");
    ASSERT_EQ(rows.size(), 2U);
    harness.report(rows[0], "complete");
    harness.report(rows[1], "failed");
    const auto again = harness.evaluate("agent", "sysbatch");
    EXPECT_TRUE(again.plan().placements().empty());
    EXPECT_EQ(desired(again).ignore(), 2U);

    harness.add(make_node(3));
    harness.evaluate("agent", "sysbatch");
    ASSERT_EQ(harness.live("agent").size(), 1U);
    EXPECT_EQ(live_on(harness, 3), 1U);

    auto changed = system_job("sysbatch");
    group_of(changed).mutable_tasks(0)->mutable_resources()->set_cpu(600);
    harness.run(changed);
    EXPECT_EQ(harness.live("agent").size(), 3U) << "a new version is new work";
}

}  // namespace
}  // namespace drover::scheduler::testing
