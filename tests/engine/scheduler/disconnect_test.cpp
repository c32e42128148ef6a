// Clients that cannot be reached for a while: what runs in their place meanwhile, and who stays
// when they are back.
#include <gtest/gtest.h>

#include <optional>
#include <utility>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

class Disconnect : public ::testing::Test {
protected:
    // One allocation, replaced as soon as its client is cut off.
    static schema::Job job(const std::string& type = "service") {
        auto made = make_job("api", 1, type);
        auto& group = group_of(made);
        group.mutable_disconnect()->set_lost_after(hour.count());
        group.mutable_reschedule_policy()->set_delay(0);
        return made;
    }
    // Runs the job on the first node, beside which there is then a second one.
    state::AllocationPtr run(const schema::Job& made) {
        harness().add(make_node(1));
        harness().run(made);
        harness().run_all("api");
        harness().add(make_node(2));
        return harness().live("api").at(0);
    }
    schema::SchedulerOutput cut_off(const std::string& status = "disconnected") {
        harness().set_status(1, status);
        return evaluate();
    }
    schema::SchedulerOutput evaluate() {
        return harness().evaluate("api", harness().view().job({"default", "api"})->type());
    }
    state::AllocationPtr now(const state::AllocationPtr& row) const {
        return harness().view().allocation(row->id);
    }
    // Those that live, without the original.
    std::vector<state::AllocationPtr> replacements(const state::AllocationPtr& original) const {
        auto rows = harness().live("api");
        std::erase_if(rows, [&](const auto& row) { return row->id == original->id; });
        return rows;
    }
    static const schema::Evaluation* triggered_by(const schema::SchedulerOutput& output,
                                                  const std::string& trigger) {
        for (const auto& created : output.created()) {
            if (created.triggered_by() == trigger) return &created;
        }
        return nullptr;
    }

    [[nodiscard]] Harness& harness() { return *harness_; }
    [[nodiscard]] const Harness& harness() const { return *harness_; }
    void begin_anew() { harness_.emplace(); }

private:
    std::optional<Harness> harness_{std::in_place};
};

TEST_F(Disconnect, one_that_cannot_be_reached_is_unknown_and_replaced_and_the_winner_stays) {
    struct Row {
        const char* why;
        const char* strategy;
        bool better_node;   // the replacement's
        int started_later;  // seconds
        bool runs;          // the replacement, when the client is back
        bool original_stays;
    };
    const Row rows[]{
        {"told to keep it", "keep_original", true, -5, true, true},
        {"told to let it go", "keep_replacement", false, 5, true, false},
        {"equally good", "best_score", false, 5, true, true},
        {"the replacement is on a better node", "best_score", true, 5, true, false},
        {"but has not started there", "best_score", true, 5, false, true},
        {"nothing said: the better one", "", true, 5, true, false},
        {"the original is older", "longest_running", true, 5, true, true},
        {"the original was restarted since", "longest_running", false, -5, true, false},
        {"as old as each other", "longest_running", false, 0, true, false},
    };
    for (const auto& row : rows) {
        begin_anew();
        auto made = job();
        group_of(made).mutable_disconnect()->set_reconcile(row.strategy);
        harness().add(make_node(1));
        harness().run(made);
        const auto original = harness().live("api").at(0);
        auto second = make_node(2);
        // Less is left over on it: a fuller node is a better one.
        if (row.better_node) {
            second.mutable_node_resources()->mutable_cpu()->set_cpu_shares(600);
        }
        harness().add(std::move(second));
        const auto started = [&](int at) {
            return [at, this](schema::Allocation& news) {
                news.mutable_task_states(0)->set_started_at(
                    (harness().wall + at * scheduler::testing::second).value());
            };
        };
        harness().report(original, "running", started(0));
        const auto output = cut_off();
        EXPECT_EQ(desired(output).disconnect(), 1U) << row.why;
        EXPECT_EQ(count_stops(output), 0) << row.why;
        EXPECT_EQ(now(original)->body.client_status(), "unknown") << row.why;
        const auto others = replacements(original);
        ASSERT_EQ(others.size(), 1U) << row.why;
        if (row.runs) harness().report(others[0], "running", started(row.started_later));

        harness().set_status(1, "ready");
        harness().report(now(original), "running", started(0));
        const auto back = evaluate();
        ASSERT_EQ(harness().live("api").size(), 1U) << row.why;
        EXPECT_EQ(harness().live("api")[0]->id == original->id, row.original_stays) << row.why;
        EXPECT_EQ(desired(back).reconnect(), row.original_stays ? 1U : 0U) << row.why;
        const auto again = evaluate();
        EXPECT_EQ(again.plan().placements_size() + again.plan().stops_size(), 0) << row.why;
    }
}

TEST_F(Disconnect, nobody_is_chosen_before_the_client_has_said_how_it_is) {
    auto made = job();
    group_of(made).mutable_disconnect()->set_reconcile("keep_original");
    const auto original = run(made);
    cut_off();
    harness().set_status(1, "initializing");
    EXPECT_EQ(count_stops(evaluate()), 0) << "the original may have died with its machine";
    harness().report(now(original), "failed");
    evaluate();
    ASSERT_EQ(harness().live("api").size(), 1U);
    EXPECT_NE(harness().live("api")[0]->id, original->id);
}

TEST_F(Disconnect, the_replacement_waits_for_the_delay_of_its_policy) {
    auto made = job();
    group_of(made).mutable_reschedule_policy()->set_delay((30 * second).count());
    const auto original = run(made);
    const auto output = cut_off();
    EXPECT_TRUE(replacements(original).empty());
    const auto* timeout = triggered_by(output, "max-disconnect-timeout");
    const auto* later = triggered_by(output, "alloc-reschedule");
    ASSERT_TRUE(timeout != nullptr && later != nullptr);
    EXPECT_EQ(timeout->wait_until(), (harness().wall + hour).value());
    EXPECT_EQ(later->wait_until(), (harness().wall + 30 * second).value());
    harness().wall = harness().wall + 30 * second;
    EXPECT_EQ(count_stops(harness().commit(*later)), 0);
    EXPECT_EQ(replacements(original).size(), 1U);
}

TEST_F(Disconnect, batch_work_is_replaced_too) {
    for (const int delay : {0, 30}) {
        begin_anew();
        auto made = job("batch");
        group_of(made).mutable_reschedule_policy()->set_delay((delay * second).count());
        const auto original = run(made);
        const auto output = cut_off();
        harness().wall = harness().wall + delay * second;
        if (const auto* later = triggered_by(output, "alloc-reschedule")) harness().commit(*later);
        EXPECT_EQ(replacements(original).size(), 1U) << delay;
        EXPECT_EQ(now(original)->body.client_status(), "unknown") << delay;
    }
}

TEST_F(Disconnect, after_its_time_it_is_lost_and_its_replacement_stays) {
    const auto original = run(job());
    const auto output = cut_off();
    harness().report(replacements(original).at(0), "running");
    harness().wall = harness().wall + hour;
    const auto late = harness().commit(*triggered_by(output, "max-disconnect-timeout"));
    EXPECT_EQ(count_stops(late), 1);
    EXPECT_EQ(now(original)->body.client_status(), "lost");
    ASSERT_EQ(harness().live("api").size(), 1U);
    // Too late: it is told to stop, and nothing else changes.
    harness().set_status(1, "ready");
    harness().report(now(original), "running");
    EXPECT_EQ(evaluate().plan().placements_size(), 0);
    EXPECT_EQ(harness().live("api").at(0)->node_id, node_id(2));
    EXPECT_EQ(now(original)->body.desired_status(), "stop");
}

TEST_F(Disconnect, who_has_not_started_there_is_lost_at_once) {
    harness().add(make_node(1));
    harness().run(job());
    const auto original = harness().live("api").at(0);
    harness().add(make_node(2));
    cut_off();
    EXPECT_EQ(now(original)->body.client_status(), "lost");
    EXPECT_EQ(harness().live("api").at(0)->node_id, node_id(2));
}

TEST_F(Disconnect, without_replacement_nothing_runs_elsewhere_until_it_is_lost) {
    auto made = job();
    group_of(made).mutable_disconnect()->set_replace(false);
    const auto original = run(made);
    const auto output = cut_off();
    EXPECT_EQ(triggered_by(output, "alloc-reschedule"), nullptr);
    evaluate();
    EXPECT_TRUE(replacements(original).empty());
    harness().wall = harness().wall + hour;
    harness().commit(*triggered_by(output, "max-disconnect-timeout"));
    EXPECT_EQ(now(original)->body.client_status(), "lost");
    EXPECT_EQ(replacements(original).size(), 1U);
}

TEST_F(Disconnect, without_replacement_or_limit_it_is_waited_for_however_long_it_takes) {
    for (const char* status : {"down", "disconnected"}) {
        begin_anew();
        auto made = job();
        group_of(made).clear_disconnect();
        group_of(made).set_prevent_reschedule_on_lost(true);
        const auto original = run(made);
        EXPECT_EQ(cut_off(status).created_size(), 0) << status;
        for (int day = 0; day < 3; ++day) {
            harness().wall = harness().wall + 24 * hour;
            EXPECT_EQ(count_stops(evaluate()), 0) << status;
        }
        EXPECT_TRUE(replacements(original).empty()) << status;
        harness().set_status(1, "ready");
        harness().report(now(original), "running");
        evaluate();
        ASSERT_EQ(harness().live("api").size(), 1U) << status;
        EXPECT_EQ(harness().live("api")[0]->id, original->id) << status;
        EXPECT_EQ(evaluate().plan().placements_size(), 0) << status;
    }
}

TEST_F(Disconnect, a_replacement_that_is_lost_as_well_is_replaced) {
    const auto original = run(job());
    cut_off();
    harness().report(replacements(original).at(0), "running");
    harness().add(make_node(3));
    harness().set_status(2, "down");
    evaluate();
    ASSERT_EQ(replacements(original).size(), 1U);
    EXPECT_EQ(replacements(original)[0]->node_id, node_id(3));
}

TEST_F(Disconnect, fewer_are_wanted_meanwhile_and_fewer_are_left_in_the_end) {
    auto made = job();
    group_of(made).set_count(3);
    harness().add(make_node(1));
    harness().add(make_node(2));
    harness().add(make_node(3));
    harness().run(made);
    harness().run_all("api");
    cut_off();
    for (const auto& row : harness().live("api")) {
        if (row->node_id != node_id(1)) harness().report(row, "running");
    }
    group_of(made).set_count(2);
    harness().run(made);
    const auto running = [&] {
        auto rows = harness().live("api");
        std::erase_if(rows, [](const auto& row) {
            return row->client_status == state::ClientStatus::unknown;
        });
        return rows.size();
    };
    EXPECT_EQ(running(), 2U);
    harness().set_status(1, "ready");
    harness().run_all("api");
    evaluate();
    evaluate();
    EXPECT_EQ(harness().live("api").size(), 2U);
}

TEST_F(Disconnect, an_update_stops_what_is_cut_off_in_the_same_plan) {
    auto made = job();
    group_of(made).mutable_reschedule_policy()->set_delay(minute.count());
    const auto original = run(made);
    harness().set_status(1, "disconnected");
    group_of(made).mutable_tasks(0)->set_user("another");
    const auto output = harness().run(made);
    EXPECT_EQ(count_stops(output), 1);
    for (const auto& placed : placements(output)) EXPECT_NE(placed.id(), original->body.id());
    const auto stopped = now(original);
    EXPECT_EQ(stopped->body.desired_status(), "stop");
    EXPECT_EQ(stopped->body.client_status(), "unknown");
    const auto states = stopped->body.alloc_states();
    ASSERT_FALSE(states.empty());
    EXPECT_EQ(states.rbegin()->value(), "unknown");
    EXPECT_EQ(harness().named("api", original->body.name())->node_id, node_id(2));
}

TEST_F(Disconnect, a_stopped_job_takes_those_along_that_nobody_has_heard_of) {
    auto made = job();
    group_of(made).mutable_disconnect()->set_replace(false);
    const auto original = run(made);
    cut_off();
    harness().deregister("api");
    harness().evaluate("api");
    EXPECT_EQ(now(original)->body.desired_status(), "stop");
    EXPECT_EQ(now(original)->body.client_status(), "unknown");
    harness().set_status(1, "down");
    harness().evaluate("api");
    EXPECT_EQ(now(original)->body.client_status(), "lost") << "nobody will come to report its end";
}

// ---- clients that stop their tasks by themselves

TEST_F(Disconnect, what_its_client_is_to_stop_is_replaced_once_that_has_happened_for_certain) {
    for (const bool older_field : {false, true}) {
        begin_anew();
        auto made = job();
        auto& group = group_of(made);
        group.clear_disconnect();
        if (older_field) {
            group.set_stop_after_client_disconnect(minute.count());
        } else {
            group.mutable_disconnect()->set_stop_on_client_after(minute.count());
        }
        group.mutable_tasks(0)->set_kill_timeout((20 * second).count());
        const auto original = run(made);
        const auto output = cut_off("down");
        EXPECT_EQ(now(original)->body.client_status(), "lost");
        const auto* later = triggered_by(output, "alloc-failure");
        ASSERT_NE(later, nullptr);
        EXPECT_EQ(later->wait_until(), (harness().wall + minute + 20 * second).value());
        EXPECT_TRUE(harness().live("api").empty());
        // Others come for other reasons, and do not know better than the first.
        harness().wall = harness().wall + 30 * second;
        evaluate();
        EXPECT_TRUE(harness().live("api").empty()) << "two might run at a time";
        made.set_priority(60);
        harness().run(made);
        EXPECT_TRUE(harness().live("api").empty()) << "two might run at a time";
        harness().wall = harness().wall + 50 * second;
        harness().commit(*later);
        EXPECT_EQ(harness().live("api").size(), 1U);
    }
}

}  // namespace
}  // namespace drover::scheduler::testing
