// Tests which allocation holds a name that several share, and the effects on counts, limits and
// stops.
#include "engine/scheduler/reconcile/holders.hpp"

#include <gtest/gtest.h>

#include <set>

#include "tests/engine/scheduler/rows.hpp"
#include "tests/engine/state/entries.hpp"

namespace drover::scheduler::testing {
namespace {

// ---- choosing the holder

struct One {
    const char* status = "running";
    AllocationSet Classes::* found = &Classes::untainted;
    std::uint64_t version = 0;
    const char* desired = "run";
};

struct Duel {
    const char* why;
    One first;   // placed earlier
    One second;  // placed later, with the same name
    bool second_holds;
    RivalOutcome lot;  // the loser's outcome
    const char* strategy = "keep_original";
    bool batch = false;
};

state::AllocationPtr row_for(const One& one, std::uint32_t number) {
    schema::Allocation allocation;
    allocation.set_id(node_id(number).raw());
    allocation.set_create_index(number);
    allocation.set_client_status(one.status);
    allocation.set_desired_status(one.desired);
    allocation.set_job_version(one.version);
    return row_of(std::move(allocation), make_job("api", 1));
}

TEST(Holders, exactly_one_allocation_holds_a_shared_name) {
    constexpr auto there = &Classes::untainted;
    constexpr auto cut = &Classes::disconnecting;
    constexpr auto back = &Classes::reconnecting;
    const Duel duels[]{
        {"cut off, with a stand-in", {"running", cut}, {}, true, RivalOutcome::waits},
        {"nobody has heard of it yet", {"unknown", back}, {}, true, RivalOutcome::waits},
        {"both cut off: the last one", {"unknown"}, {"running", cut}, true, RivalOutcome::waits},
        {"its time is over", {"unknown", &Classes::expiring}, {}, true, RivalOutcome::lost},
        {"the stand-in was lost",
         {"unknown"},
         {"running", &Classes::lost},
         true,
         RivalOutcome::waits},
        {"back, and wanted", {"running", back}, {}, false, RivalOutcome::outdone},
        {"back, and not wanted",
         {"running", back},
         {},
         true,
         RivalOutcome::superseded,
         "keep_replacement"},
        {"back, and the stand-in has failed",
         {"running", back},
         {"failed"},
         false,
         RivalOutcome::superseded,
         "keep_replacement"},
        {"back, but of an older version",
         {"running", back},
         {"running", there, 1},
         true,
         RivalOutcome::superseded},
        {"a canary that was promoted", {}, {"running", there, 1}, true, RivalOutcome::superseded},
        {"one that failed at its promotion",
         {},
         {"failed", there, 1},
         false,
         RivalOutcome::superseded},
        {"a service that ended by itself", {"complete"}, {}, true, RivalOutcome::over},
        {"work that is done, while another one does it",
         {"complete"},
         {},
         false,
         RivalOutcome::superseded,
         "keep_original",
         true},
        {"two for no reason", {}, {}, false, RivalOutcome::duplicate},
    };
    for (const Duel& duel : duels) {
        const auto first = row_for(duel.first, 1), second = row_for(duel.second, 2);
        Classes classes;
        (classes.*duel.first.found).emplace(first->id, first);
        (classes.*duel.second.found).emplace(second->id, second);
        const std::vector<state::AllocationPtr> known{first, second};
        const auto rivals = settle_names(classes, {duel.batch, duel.strategy, {}, known});
        ASSERT_EQ(rivals.size(), 1U) << duel.why;
        EXPECT_EQ(rivals[0].allocation->id, duel.second_holds ? first->id : second->id) << duel.why;
        EXPECT_EQ(rivals[0].lot, duel.lot) << duel.why;
        const One& holder = duel.second_holds ? duel.second : duel.first;
        EXPECT_EQ((classes.*holder.found).size(), 1U) << duel.why;
    }
}

TEST(Holders, an_unpromoted_canary_may_share_a_name) {
    const auto proven = row_for({}, 1), canary = row_for({"running", nullptr, 1}, 2);
    Classes classes;
    classes.untainted = {{proven->id, proven}, {canary->id, canary}};
    const std::vector<state::AllocationPtr> known{proven, canary};
    EXPECT_TRUE(settle_names(classes, {false, "", {{canary->id, canary}}, known}).empty());
    EXPECT_EQ(classes.untainted.size(), 2U);
}

// ---- effects on scheduling

class NameHolders : public ::testing::Test {
protected:
    static schema::Job job(int number, int count, int max_parallel = 1, int canary = 0) {
        auto made = make_job("api", count);
        set_update(made, max_parallel, canary);
        auto& group = group_of(made);
        group.mutable_tasks(0)->set_user("user-" + std::to_string(number));
        group.mutable_disconnect()->set_lost_after((60 * minute).count());
        group.mutable_disconnect()->set_reconcile("keep_original");
        group.mutable_reschedule_policy()->set_delay((30 * second).count());
        add_constraint(made, "", "distinct_hosts", "");
        return made;
    }
    void begin(schema::Job made, std::uint32_t nodes) {
        harness.add_nodes(nodes);
        harness.run(std::move(made));
        settle();
    }
    void settle() {
        harness.make_healthy("api");
        harness.evaluate("api");
    }
    void later(Duration by) {
        harness.wall = harness.wall + by;
        harness.evaluate("api");
    }
    void set_status(const state::AllocationPtr& row, const std::string& status) {
        harness.set_status(number_of(row), status);
    }
    static std::uint32_t number_of(const state::AllocationPtr& row) {
        std::uint32_t number = 1;
        while (node_id(number) != row->node_id) ++number;
        return number;
    }
    // Returns the live allocations of this version whose clients are reachable.
    [[nodiscard]] std::vector<state::AllocationPtr> there(std::uint64_t version) const {
        auto rows = harness.live("api");
        std::erase_if(rows, [&](const auto& row) {
            return row->client_status == state::ClientStatus::unknown ||
                   row->body.job_version() != version;
        });
        return rows;
    }
    void pause() {
        harness.apply(entries::deployment_status_change(
            harness.view().latest_deployment({"default", "api"})->id(), "paused"));
    }

    Harness harness;
};

TEST_F(NameHolders, a_failure_after_a_reconnect_is_rescheduled_as_usual) {
    begin(job(1, 1), 2);
    const auto original = harness.live("api").at(0);
    set_status(original, "disconnected");
    harness.evaluate("api");
    set_status(original, "ready");
    harness.report(original, "running");
    harness.evaluate("api");
    const auto kept = harness.view().allocation(original->id);
    EXPECT_TRUE(kept->body.followup_eval_id().empty()) << "it was about the disconnect";
    harness.report(kept, "failed");
    harness.evaluate("api");
    EXPECT_TRUE(there(0).empty()) << "it waits for its delay";
    later(30 * second);
    ASSERT_EQ(there(0).size(), 1U);
    EXPECT_EQ(there(0)[0]->body.previous_allocation(), original->id.raw());
}

TEST_F(NameHolders, any_evaluation_replaces_a_disconnected_allocation_when_due) {
    begin(job(1, 3), 4);
    set_status(harness.named("api", "api.web[1]"), "disconnected");
    harness.evaluate("api");
    later(20 * second);
    EXPECT_EQ(there(0).size(), 2U);
    later(15 * second);
    EXPECT_EQ(there(0).size(), 3U);
    later(minute);
    EXPECT_EQ(there(0).size(), 3U) << "once is enough";
}

TEST_F(NameHolders, a_disconnected_canary_and_its_replacement_count_as_one) {
    begin(job(1, 3), 5);
    harness.run(job(2, 3, 1, 1));
    harness.make_healthy("api");
    ASSERT_EQ(there(1).size(), 1U);
    set_status(there(1)[0], "disconnected");
    harness.evaluate("api");
    for (int look = 0; look < 3; ++look) {
        later(31 * second);
        EXPECT_EQ(there(0).size(), 3U) << "those that have proved themselves stay";
        ASSERT_EQ(there(1).size(), 1U);
        EXPECT_TRUE(there(1)[0]->body.deployment_status().canary());
    }
}

TEST_F(NameHolders, a_canary_that_fails_after_it_was_healthy_is_placed_anew) {
    begin(job(1, 3), 5);
    harness.run(job(2, 3, 1, 1));
    harness.make_healthy("api");
    const auto canary = there(1).at(0);
    harness.report(canary, "failed");
    harness.evaluate("api");
    later(31 * second);
    ASSERT_EQ(there(1).size(), 1U);
    EXPECT_NE(there(1)[0]->id, canary->id);
    EXPECT_EQ(there(0).size(), 3U);
}

TEST_F(NameHolders, a_lost_allocation_without_a_deployment_keeps_its_version) {
    auto first = job(1, 3);
    group_of(first).clear_update();
    begin(first, 5);
    harness.run(job(2, 3, 1, 1));
    set_status(there(0).at(0), "down");
    harness.evaluate("api");
    EXPECT_EQ(there(0).size(), 3U);
    EXPECT_EQ(there(1).size(), 1U);
}

TEST_F(NameHolders, a_canary_that_was_lost_leaves_no_claim_to_the_name_it_had) {
    begin(job(1, 2), 2);
    harness.add(make_node(3));
    harness.run(job(2, 2, 1, 1));
    const auto canary = there(1).at(0);
    for (const auto& row : there(0)) {
        if (row->body.name() == canary->body.name()) set_status(row, "down");
    }
    harness.evaluate("api");
    set_status(canary, "down");
    harness.evaluate("api");
    for (const std::uint32_t number : {1U, 2U, 3U}) harness.set_status(number, "ready");
    harness.evaluate("api");
    EXPECT_EQ(there(0).size(), 2U);
    EXPECT_EQ(there(1).size(), 1U);
}

TEST_F(NameHolders, a_rollout_that_began_without_canaries_gets_none_later) {
    begin(job(1, 1), 2);
    harness.set_status(1, "down");
    harness.set_status(2, "down");
    harness.run(job(2, 1, 1, 1));
    harness.set_status(1, "ready");
    harness.set_status(2, "ready");
    for (int round = 0; round < 3; ++round) settle();
    ASSERT_EQ(harness.live("api").size(), 1U);
    const auto placed = harness.live("api").at(0);
    EXPECT_EQ(placed->body.job_version(), 1U);
    EXPECT_FALSE(placed->body.deployment_status().canary());
}

TEST_F(NameHolders, a_reconnected_allocation_regains_its_name_once_running) {
    begin(job(1, 1), 3);
    const auto original = harness.live("api").at(0);
    harness.run_all("api");
    set_status(original, "disconnected");
    harness.evaluate("api");
    later(31 * second);
    ASSERT_EQ(there(0).size(), 1U);
    harness.run_all("api");
    set_status(original, "ready");
    harness.report(harness.view().allocation(original->id), "pending");
    harness.evaluate("api");
    EXPECT_EQ(harness.live("api").size(), 2U) << "its agent starts the task again";
    harness.report(harness.view().allocation(original->id), "running");
    harness.evaluate("api");
    ASSERT_EQ(harness.live("api").size(), 1U);
    EXPECT_EQ(harness.live("api")[0]->id, original->id);
}

TEST_F(NameHolders, a_rollout_continues_with_the_replacement) {
    begin(job(1, 3), 5);
    harness.run(job(2, 3));
    ASSERT_EQ(there(1).size(), 1U);
    harness.run_all("api");
    set_status(there(1)[0], "disconnected");
    harness.evaluate("api");
    later(31 * second);
    for (int round = 0; round < 4; ++round) settle();
    EXPECT_EQ(there(1).size(), 3U);
    EXPECT_EQ(harness.view().latest_deployment({"default", "api"})->status(), "successful");
}

TEST_F(NameHolders, a_failure_at_promotion_does_not_duplicate_the_canary_name) {
    begin(job(1, 2, 2), 5);
    harness.run(job(2, 2, 2, 1));
    harness.make_healthy("api");
    ASSERT_EQ(there(1).size(), 1U);
    for (const auto& row : there(0)) {
        if (row->body.name() != there(1)[0]->body.name()) harness.report(row, "failed");
    }
    harness.promote("api");
    for (int round = 0; round < 5; ++round) {
        later(31 * second);
        harness.make_healthy("api");
    }
    std::set<std::string> names;
    for (const auto& row : there(1)) names.emplace(row->body.name());
    EXPECT_EQ(names, (std::set<std::string>{"api.web[0]", "api.web[1]"}));
    EXPECT_EQ(harness.live("api").size(), 2U);
}

TEST_F(NameHolders, a_lost_allocation_is_replaced_later_although_the_rollout_is_paused) {
    begin(job(1, 3), 3);
    harness.run(job(2, 3));
    pause();
    // In the second run, the client reports the lost allocation's end before the next evaluation.
    for (const bool reports : {false, true}) {
        const auto lost = there(0).at(0);
        set_status(lost, "down");
        EXPECT_EQ(harness.evaluate("api").evaluation().failed_tg_allocs_size(), 1);
        EXPECT_EQ(harness.live("api").size(), 2U);
        set_status(lost, "ready");
        if (reports) harness.report(harness.view().allocation(lost->id), "complete");
        harness.evaluate("api");
        ASSERT_EQ(harness.live("api").size(), 3U) << reports;
        const auto again = harness.named("api", lost->body.name());
        EXPECT_EQ(again->body.previous_allocation(), lost->id.raw());
    }
}

TEST_F(NameHolders, a_drain_beside_a_failed_canary_keeps_all_counts) {
    begin(job(1, 2), 6);
    harness.run(job(2, 2, 1, 1));
    ASSERT_EQ(there(1).size(), 1U);
    harness.report(there(1)[0], "failed");
    for (const auto& row : harness.allocations("api")) {
        harness.transition(row, [&](schema::DesiredTransition& one) {
            if (row->body.job_version() == 1) one.set_reschedule(true);
            if (row->body.job_version() == 0) one.set_migrate(true);
        });
    }
    later(31 * second);
    EXPECT_EQ(there(0).size(), 2U);
    EXPECT_EQ(there(1).size(), 1U);
}

TEST_F(NameHolders, a_reconnect_stops_the_last_replacement_in_the_chain) {
    begin(job(1, 3), 6);
    const auto original = harness.named("api", "api.web[0]");
    set_status(original, "disconnected");
    harness.evaluate("api");
    later(31 * second);
    const auto others = there(0);
    ASSERT_EQ(others.size(), 3U);
    harness.run_all("api");
    for (const auto& row : others) {
        if (row->body.name() != original->body.name()) continue;
        harness.transition(row, [](schema::DesiredTransition& one) { one.set_migrate(true); });
    }
    harness.evaluate("api");
    harness.run_all("api");
    set_status(original, "ready");
    harness.report(harness.view().allocation(original->id), "running");
    harness.evaluate("api");
    const auto left = harness.live("api");
    EXPECT_EQ(left.size(), 3U);
    for (const auto& row : others) {
        const bool stays = row->body.name() != original->body.name();
        EXPECT_EQ(!harness.view().allocation(row->id)->terminal(), stays) << row->body.name();
    }
    EXPECT_FALSE(harness.view().allocation(original->id)->terminal());
}

TEST_F(NameHolders, an_unplaced_canary_does_not_block_replacing_lost_allocations) {
    begin(job(1, 3), 5);
    auto next = job(2, 3, 1, 1);
    next.set_node_pool("future");
    const auto output = harness.run(next);
    EXPECT_EQ(output.evaluation().failed_tg_allocs_size(), 1);
    EXPECT_EQ(WallTime{output.plan().deployment().task_groups(0).require_progress_by()},
              harness.wall + 10 * minute)
        << "its time runs";
    set_status(there(0).at(1), "down");
    harness.evaluate("api");
    EXPECT_EQ(there(0).size(), 3U);
}

TEST_F(NameHolders, a_duplicate_name_is_replaced_by_a_missing_one) {
    begin(make_job("api", 2), 3);
    // Create a duplicate name, as an earlier release could.
    schema::Entry entry;
    auto& list = *entry.mutable_apply_plan()->mutable_plan()->add_placements();
    auto twin = harness.named("api", "api.web[1]")->body.unpack();
    twin.set_name("api.web[0]");
    list.set_node_id(twin.node_id());
    *list.add_allocations() = std::move(twin);
    harness.apply(std::move(entry));
    ASSERT_EQ(harness.named("api", "api.web[1]"), nullptr);
    harness.evaluate("api");
    EXPECT_EQ(harness.live("api").size(), 2U);
    EXPECT_NE(harness.named("api", "api.web[0]"), nullptr);
    EXPECT_NE(harness.named("api", "api.web[1]"), nullptr);
}

TEST(FinishedWork, is_not_repeated_for_later_versions_with_the_same_tasks) {
    Harness harness;
    harness.add_nodes(2);
    harness.run(make_job("sum", 2, "batch"));
    for (const auto& row : harness.live("sum")) harness.report(row, "complete");
    harness.run(make_job("sum", 3, "batch"));
    ASSERT_EQ(harness.live("sum").size(), 1U);
    EXPECT_EQ(harness.live("sum")[0]->body.name(), "sum.web[2]");
    harness.report(harness.live("sum")[0], "complete");
    harness.run(make_job("sum", 2, "batch"));
    harness.run(make_job("sum", 3, "batch"));
    EXPECT_TRUE(harness.live("sum").empty());

    auto other = make_job("sum", 3, "batch");
    group_of(other).mutable_tasks(0)->set_user("another");
    harness.run(other);
    EXPECT_EQ(harness.live("sum").size(), 3U);
    for (const auto& row : harness.live("sum")) harness.report(row, "complete");
    harness.run(make_job("sum", 3, "batch"));
    EXPECT_EQ(harness.live("sum").size(), 3U) << "what came in between may have undone it";
}

}  // namespace
}  // namespace drover::scheduler::testing
