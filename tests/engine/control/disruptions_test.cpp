// Tests the disruption budget and the version of a replacement, from the plan to its recheck.
#include <gtest/gtest.h>

#include "engine/control/evaluations/plan_check.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

schema::Job job_with_cpu(int cpu) {
    auto job = make_job("shop", 3);
    set_update(job, 1);
    group_of(job).mutable_tasks(0)->mutable_resources()->set_cpu(cpu);
    return job;
}

void deploy_first_version(Harness& harness) {
    harness.add_nodes(3);
    harness.deploy(job_with_cpu(500));
}

state::AllocationPtr instance(const Harness& harness, int index) {
    return harness.named("shop", "shop." + job_with_cpu(1).task_groups(0).name() + "[" +
                                     std::to_string(index) + "]");
}

void migrate_instance(Harness& harness, int index) {
    harness.transition(instance(harness, index), [](auto& one) { one.set_migrate(true); });
}

std::vector<int> instance_versions(const Harness& harness) {
    const auto of = [&](int index) {
        return static_cast<int>(instance(harness, index)->body.job_version());
    };
    return {of(0), of(1), of(2)};
}

TEST(Disruptions, APlanIsRepeatedIfADrainTookTheBudgetMeanwhile) {
    Harness harness;
    deploy_first_version(harness);
    harness.register_job(job_with_cpu(600));
    const auto output = harness.dry(harness.make_evaluation("shop"));
    EXPECT_TRUE(check_plan(harness.view(), output.plan()).complete());
    migrate_instance(harness, 2);
    const CheckedPlan checked = check_plan(harness.view(), output.plan());
    EXPECT_TRUE(checked.overtaken);
    EXPECT_TRUE(changes_nothing(checked.plan));
}

TEST(Disruptions, AnUpdateBeginsWithTheInstanceThatIsOutOfService) {
    Harness harness;
    deploy_first_version(harness);
    migrate_instance(harness, 2);
    harness.evaluate("shop");
    harness.run(job_with_cpu(600));
    EXPECT_EQ(instance_versions(harness), (std::vector{0, 0, 1}));
}

TEST(Disruptions, ReplacementsGetTheNewVersionOnlyUpToMaxParallel) {
    Harness harness;
    deploy_first_version(harness);
    migrate_instance(harness, 1);
    migrate_instance(harness, 2);
    harness.run(job_with_cpu(600));
    EXPECT_EQ(instance_versions(harness), (std::vector{0, 1, 0}));
}

}  // namespace
}  // namespace drover::control
