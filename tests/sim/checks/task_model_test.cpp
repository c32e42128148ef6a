// Tests single rules of the model of tasks at their bounds.
#include <gtest/gtest.h>

#include "sim/model/tasks/check_history.hpp"
#include "sim/model/tasks/job_rules.hpp"
#include "sim/model/tasks/restart_budget.hpp"

namespace drover::sim::task_model {
namespace {

using namespace std::chrono_literals;

TEST(TaskModel, used_up_attempts_fail_the_task_or_wait_for_the_next_interval) {
    schema::RestartPolicy policy;
    policy.set_attempts(1);
    policy.set_interval(Duration{1min}.count());
    policy.set_delay(Duration{4s}.count());
    RestartBudget budget;
    const Window first = budget.spend(policy, Instant{10s}).value();
    EXPECT_EQ(first.earliest, Instant{14s});
    EXPECT_EQ(first.latest, Instant{15s});
    EXPECT_FALSE(budget.spend(policy, Instant{20s}));
    policy.set_mode("delay");
    EXPECT_EQ(budget.spend(policy, Instant{30s}).value().earliest, Instant{60s});
    EXPECT_EQ(budget.spend(policy, Instant{61s}).value().earliest, Instant{65s});
}

TEST(TaskModel, check_restart_counts_only_the_failures_after_its_grace) {
    schema::ServiceCheck block;
    block.set_interval(Duration{2s}.count());
    block.mutable_check_restart()->set_limit(2);
    block.mutable_check_restart()->set_grace(Duration{3s}.count());
    CheckHistory check{block};
    check.start(Instant{});
    const Agent agent;
    for (const Duration time : {0s, 2s, 4s, 6s}) {
        EXPECT_FALSE(check.allows_restart());
        StepContext context{Instant{time}, {}, agent};
        check.probe_sent(1, false, context);
        check.probe_ended(1, Probe::failed, context);
    }
    EXPECT_TRUE(check.allows_restart());
    EXPECT_TRUE(check.demands_restart());
}

TEST(TaskModel, a_schedule_includes_its_start_but_not_its_end) {
    schema::Task task;
    task.mutable_schedule()->mutable_cron()->set_start("30 8 * * *");
    task.mutable_schedule()->mutable_cron()->set_end("0 17 * * *");
    const WallTime midnight = WallTime{} + 48h;
    EXPECT_EQ(is_outside_schedule(task, midnight + 8h), true);
    EXPECT_EQ(is_outside_schedule(task, midnight + 8h + 30min), false);
    EXPECT_EQ(is_outside_schedule(task, midnight + 17h), true);
    task.mutable_schedule()->mutable_cron()->set_end("0 17 * * mon");
    EXPECT_EQ(is_outside_schedule(task, midnight), true);
    // That midnight begins a Saturday, and an end without a start means nothing.
    task.mutable_schedule()->mutable_cron()->set_start("30 8 * * mon-fri");
    task.mutable_schedule()->mutable_cron()->set_end("0 17");
    EXPECT_EQ(is_outside_schedule(task, midnight + -12h), false);
    EXPECT_EQ(is_outside_schedule(task, midnight + 12h), true);
}

}  // namespace
}  // namespace drover::sim::task_model
