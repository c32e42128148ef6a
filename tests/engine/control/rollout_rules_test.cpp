// What the leader decides about a rollout, rule by rule. nomad-semantics 4.3.
#include <gtest/gtest.h>

#include "engine/control/watchers/deployments.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "tests/engine/scheduler/harness.hpp"
#include "tests/engine/state/entries.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

struct Options {
    int canary = 0;
    bool auto_promote = false;
    bool auto_revert = false;
    bool reschedules = true;
    Duration progress_deadline = 10 * minute;
    bool second_group = false;  // which an operator promotes
};

schema::Job web(const Options& options, int revision = 0) {
    auto job = make_job("web", 3);
    set_update(job, 1, options.canary);
    auto& update = *group_of(job).mutable_update();
    update.set_auto_promote(options.auto_promote);
    update.set_auto_revert(options.auto_revert);
    update.set_progress_deadline(options.progress_deadline.count());
    if (!options.reschedules) {
        group_of(job).mutable_reschedule_policy()->set_unlimited(false);
        group_of(job).mutable_reschedule_policy()->set_attempts(0);
    }
    auto& pair = *group_of(job).mutable_tasks(0)->add_env();
    pair.set_key("REVISION");
    pair.set_value(std::to_string(revision));
    if (options.second_group) {
        auto& other = *job.add_task_groups();
        other = job.task_groups(0);
        other.set_name("api");
        other.mutable_update()->set_auto_promote(false);
    }
    return job;
}

// A job, its rollout, and the leader who watches it and hears of everything.
struct Rollout {
    Harness harness;
    Deployments deployments;
    Prng prng{1};
    Instant now{minute};

    explicit Rollout(const Options& options) {
        harness.add_nodes(2);
        harness.run(web(options));
    }
    // The first version has proved itself, and the next begins.
    void update(const schema::Job& next) {
        for (int batch = 0; batch < 4 && deployment().status() == "running"; ++batch) {
            harness.make_healthy("web");
            harness.evaluate("web");
        }
        ASSERT_EQ(deployment().status(), "successful");
        harness.run(next);
        ASSERT_EQ(deployment().status(), "running");
    }
    [[nodiscard]] schema::Deployment deployment() const {
        return *harness.view().latest_deployment({"default", "web"});
    }
    void pass(Duration time) {
        now += time;
        harness.wall = harness.wall + time;
    }
    void judge(const state::AllocationPtr& row, bool healthy) {
        harness.report(row, "running", [&](schema::Allocation& news) {
            news.mutable_deployment_status()->set_healthy(healthy);
            news.mutable_deployment_status()->set_timestamp(harness.wall.value());
        });
    }
    [[nodiscard]] std::vector<state::AllocationPtr> newest() const {
        auto rows = harness.live("web");
        const auto version = harness.view().job({"default", "web"})->version();
        std::erase_if(rows, [&](const auto& row) { return row->body.job_version() != version; });
        return rows;
    }
    // What the leader orders now; null where it has no order.
    EntryPtr order() {
        pass(2 * second);
        state::Changes changes;
        changes.of<state::Deployments>().push_back(
            std::make_shared<const schema::Deployment>(deployment()));
        deployments.changed(changes);
        auto entries = deployments.work(harness.view(), {now, harness.wall}, prng);
        EXPECT_LE(entries.size(), 1U);
        if (entries.empty()) return nullptr;
        harness.apply(*entries[0]);
        deployments.applied(state::to_uuid(entries[0]->request_id()));
        return entries[0];
    }
};

TEST(RolloutRules, without_progress_it_fails_at_its_deadline_and_not_before) {
    Rollout rollout{{}};
    EXPECT_EQ(rollout.order(), nullptr);
    ASSERT_TRUE(rollout.deployments.next_deadline());
    const Duration left = *rollout.deployments.next_deadline() - rollout.now;
    EXPECT_EQ(left, 10 * minute - 2 * second);
    rollout.pass(left - 3 * second);
    EXPECT_EQ(rollout.order(), nullptr);
    ASSERT_NE(rollout.order(), nullptr);
    EXPECT_EQ(rollout.deployment().status(), "failed");
    EXPECT_EQ(rollout.deployment().status_description(), "Failed due to progress deadline");
}

TEST(RolloutRules, each_healthy_allocation_puts_the_deadline_off) {
    Rollout rollout{{}};
    rollout.pass(9 * minute);
    rollout.judge(rollout.newest()[0], true);
    rollout.pass(9 * minute);
    const EntryPtr order = rollout.order();
    ASSERT_NE(order, nullptr);
    EXPECT_TRUE(order->has_upsert_evaluations()) << "the next batch, and no failure";
    rollout.pass(minute);
    ASSERT_NE(rollout.order(), nullptr);
    EXPECT_EQ(rollout.deployment().status(), "failed");
}

TEST(RolloutRules, who_waits_for_a_promotion_does_not_fail_but_is_late_from_then_on) {
    const Options options{.canary = 1, .reschedules = false};
    Rollout rollout{options};
    rollout.update(web(options, 1));
    ASSERT_EQ(rollout.newest().size(), 1U);
    rollout.judge(rollout.newest()[0], true);
    while (rollout.order() != nullptr) {
    }
    rollout.pass(20 * minute);
    EXPECT_EQ(rollout.order(), nullptr) << "its canary is well; somebody has to promote it";
    EXPECT_EQ(rollout.deployment().status(), "running");
    rollout.judge(rollout.newest()[0], false);
    ASSERT_NE(rollout.order(), nullptr);
    EXPECT_EQ(rollout.deployment().status_description(), "Failed due to progress deadline");
}

TEST(RolloutRules, an_unhealthy_allocation_that_may_be_replaced_is_marked_once) {
    Rollout rollout{{}};
    const auto ill = rollout.newest()[0];
    rollout.judge(ill, false);
    const EntryPtr order = rollout.order();
    ASSERT_NE(order, nullptr);
    ASSERT_EQ(order->transition_allocations().transitions_size(), 1);
    EXPECT_EQ(order->transition_allocations().transitions(0).allocation_id(), ill->id.raw());
    EXPECT_TRUE(order->transition_allocations().transitions(0).transition().reschedule());
    ASSERT_EQ(order->transition_allocations().evaluations_size(), 1);
    const auto& evaluation = order->transition_allocations().evaluations(0);
    EXPECT_EQ(evaluation.triggered_by(), "deployment-watcher");
    EXPECT_EQ(evaluation.deployment_id(), rollout.deployment().id());
    EXPECT_EQ(rollout.order(), nullptr);
}

TEST(RolloutRules, one_that_nothing_may_replace_fails_it_early) {
    struct Row {
        const char* why;
        Options options;
    };
    for (const Row& row : {Row{"its attempts are used up", {.reschedules = false}},
                           Row{"without a deadline nobody waits", {.progress_deadline = {}}}}) {
        Rollout rollout{row.options};
        rollout.judge(rollout.newest()[0], false);
        ASSERT_NE(rollout.order(), nullptr) << row.why;
        EXPECT_EQ(rollout.deployment().status(), "failed") << row.why;
        EXPECT_EQ(rollout.deployment().status_description(), "Failed due to unhealthy allocations")
            << row.why;
    }
}

TEST(RolloutRules, a_paused_one_is_left_alone) {
    Rollout rollout{{}};
    rollout.harness.apply(entries::deployment_status_change(rollout.deployment().id(), "paused"));
    rollout.judge(rollout.newest()[0], true);
    EXPECT_EQ(rollout.order(), nullptr);
    rollout.pass(60 * minute);
    EXPECT_EQ(rollout.order(), nullptr) << "its clock stands still";
    rollout.harness.apply(entries::deployment_status_change(rollout.deployment().id(), "running"));
    const EntryPtr order = rollout.order();
    ASSERT_NE(order, nullptr);
    EXPECT_TRUE(order->has_upsert_evaluations()) << "the deadline counts from the resumption";
}

TEST(RolloutRules, canaries_promote_themselves_once_as_many_as_wanted_are_healthy) {
    const Options options{.canary = 2, .auto_promote = true};
    Rollout rollout{options};
    rollout.update(web(options, 1));
    ASSERT_EQ(rollout.newest().size(), 2U);
    rollout.judge(rollout.newest()[0], true);
    const auto promotes = [](const EntryPtr& entry) {
        return entry && entry->change_deployment().promote_all();
    };
    EXPECT_FALSE(promotes(rollout.order()));
    rollout.judge(rollout.newest()[1], true);
    EXPECT_TRUE(promotes(rollout.order()));
    EXPECT_TRUE(rollout.deployment().task_groups(0).promoted());
    EXPECT_FALSE(promotes(rollout.order())) << "once";
}

TEST(RolloutRules, a_group_that_waits_for_its_operator_holds_the_others_back) {
    const Options options{.canary = 1, .auto_promote = true, .second_group = true};
    Rollout rollout{options};
    rollout.update(web(options, 1));
    ASSERT_EQ(rollout.newest().size(), 2U);
    for (const auto& canary : rollout.newest()) rollout.judge(canary, true);
    for (EntryPtr entry = rollout.order(); entry; entry = rollout.order()) {
        EXPECT_FALSE(entry->has_change_deployment());
    }
}

TEST(RolloutRules, a_failure_goes_back_to_the_newest_stable_version_where_there_is_one) {
    const Options options{.auto_revert = true, .reschedules = false};
    const std::string why = "Failed due to unhealthy allocations";
    Rollout first{options};
    first.judge(first.newest()[0], false);
    ASSERT_NE(first.order(), nullptr);
    EXPECT_EQ(first.deployment().status_description(),
              why + " - no stable job version to auto revert to");

    Rollout second{options};
    second.update(web(options, 1));
    second.judge(second.newest()[0], false);
    ASSERT_NE(second.order(), nullptr);
    EXPECT_EQ(second.deployment().status_description(), why + " - rolling back to job version 0");
    const auto job = second.harness.view().job({"default", "web"});
    EXPECT_EQ(job->version(), 2U);
    EXPECT_FALSE(job->stable()) << "it has to prove itself again";
    EXPECT_EQ(job->task_groups(0).tasks(0).env(0).value(), "0");

    // The same again: going back to it would change nothing.
    second.harness.evaluate("web");
    ASSERT_EQ(second.deployment().status(), "running");
    second.judge(second.newest()[0], false);
    ASSERT_NE(second.order(), nullptr);
    EXPECT_EQ(second.deployment().status_description(),
              why +
                  " - not rolling back to stable job version 0 as current job has same "
                  "specification");
    EXPECT_EQ(second.harness.view().job({"default", "web"})->version(), 2U);

    Rollout third{options};
    third.update(web(options, 1));
    third.update(web(options, 2));
    third.judge(third.newest()[0], false);
    ASSERT_NE(third.order(), nullptr);
    EXPECT_EQ(third.deployment().status_description(), why + " - rolling back to job version 1");
}

TEST(RolloutRules, a_rollout_without_progress_goes_back_as_well) {
    const Options options{.auto_revert = true};
    Rollout rollout{options};
    rollout.update(web(options, 1));
    rollout.pass(11 * minute);
    ASSERT_NE(rollout.order(), nullptr);
    EXPECT_EQ(rollout.deployment().status_description(),
              "Failed due to progress deadline - rolling back to job version 0");
}

}  // namespace
}  // namespace drover::control
