// What a plan may move, and where to.
#include "tests/engine/rebalance/small_cluster.hpp"

namespace drover::scheduler::testing {
namespace {

// Four nodes of zone 0 have one allocation each, and the node of zone 1 has none.
SmallCluster lopsided() {
    return {{{0, 8}, {0, 8}, {0, 8}, {0, 8}, {1, 8}}, {1}, {{1, 1, 1, 1, 0}}};
}

schema::Rebalance spread_plan(const SmallCluster::JobEdit& edit) {
    Harness harness;
    lopsided().fill(harness, [&](schema::Job& job) {
        spread_over_zones(job);
        edit(job);
    });
    return plan_for(harness, "preferences");
}

TEST(RebalancePlan, each_move_states_its_gain) {
    const schema::Rebalance plan = spread_plan([](schema::Job&) {});
    ASSERT_EQ(plan.moves_size(), 2);
    EXPECT_EQ(plan.moves(1).gain(), "spread ${node.datacenter}: zone-0 3 -> 2, zone-1 1 -> 2");
}

TEST(RebalancePlan, batch_work_local_data_and_opted_out_groups_stay) {
    const std::map<std::string, SmallCluster::JobEdit> reasons{
        {"no service", [](auto& job) { job.set_type("batch"); }},
        {"local data", [](auto& job) { group_of(job).mutable_ephemeral_disk()->set_sticky(true); }},
        {"rebalance = false",
         [](auto& job) { group_of(job).mutable_migrate()->set_rebalance(false); }}};
    for (const auto& [reason, edit] : reasons) {
        const schema::Rebalance plan = spread_plan(edit);
        EXPECT_EQ(plan.moves_size(), 0);
        ASSERT_EQ(plan.notes_size(), 1);
        EXPECT_TRUE(plan.notes(0).ends_with(reason)) << plan.notes(0);
    }
}

TEST(RebalancePlan, constraints_and_ports_hold_at_the_target) {
    const auto moves_with = [](const char* left, const char* operation, const char* right) {
        return spread_plan([&](auto& job) { add_constraint(job, left, operation, right); })
            .moves_size();
    };
    EXPECT_EQ(moves_with("", "distinct_hosts", "true"), 1);
    EXPECT_EQ(moves_with("${node.unique.name}", "distinct_property", "1"), 1);
    EXPECT_EQ(moves_with("${node.unique.name}", "!=", "4"), 0);
    EXPECT_EQ(moves_with("${node.datacenter}", "=", "zone-0"), 0);
    const auto with_port = [](schema::Job& job) { add_static_port(job, "http", 80); };
    EXPECT_EQ(spread_plan(with_port).moves_size(), 1);
}

TEST(RebalancePlan, targets_get_their_percentages) {
    const auto three_quarters = [](schema::Job& job) {
        auto& target = *job.mutable_spreads(0)->add_spread_target();
        target.set_value("zone-1");
        target.set_percent(75);
    };
    EXPECT_EQ(spread_plan(three_quarters).moves_size(), 3);
}

TEST(RebalancePlan, an_affinity_draws_allocations_until_crowding_outweighs_it) {
    const schema::Rebalance plan = spread_plan([](schema::Job& job) {
        job.clear_spreads();
        add_affinity(job, "${node.datacenter}", "zone-1", 50);
    });
    ASSERT_EQ(plan.moves_size(), 3);
    EXPECT_EQ(plan.moves(0).gain(), "affinity 0 -> 100 %");
}

TEST(RebalancePlan, no_room_is_made_for_a_job_that_lacks_its_volume) {
    for (const bool has_volume : {false, true}) {
        Harness harness;
        SmallCluster{{{0, 2}, {0, 2}}, {1}, {{1, 1}}}.fill(harness, {});
        schema::Job waiting = SmallCluster::job("waiting", 1, 2);
        if (has_volume) group_of(waiting).add_volumes()->set_type("csi");
        harness.run(waiting);
        EXPECT_EQ(plan_for(harness, "blocked").moves_size(), has_volume ? 0 : 1);
    }
}

TEST(RebalancePlan, the_query_and_the_token_limit_it) {
    Harness harness;
    lopsided().fill(harness, spread_over_zones);
    schema::RebalanceQuery query;
    query.set_max_moves(1);
    const schema::Rebalance plan = plan_rebalance(harness.view(), query).value();
    EXPECT_EQ(plan.moves_size(), 1);
    EXPECT_EQ(plan.notes_size(), 1);
    EXPECT_EQ(plan_rebalance(harness.view(), query, {.namespace_ = "other"})->ByteSizeLong(), 0);
    EXPECT_EQ(plan_rebalance(harness.view(), query, {.may_read = [](auto) { return false; }})
                  ->ByteSizeLong(),
              0);
    query.set_job_id("absent");
    EXPECT_EQ(plan_rebalance(harness.view(), query).error().code, Errc::not_found);
}

}  // namespace
}  // namespace drover::scheduler::testing
