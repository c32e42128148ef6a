// Allocations in the state: plans, reports, the counters that hang on them, and node usage.
#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::state {
namespace {

using namespace testing;

struct Cluster : World {
    Cluster() {
        register_node(1);
        register_node(2);
        register_job(make_job("a", 2), 1);
    }
    schema::TaskGroupSummary summary() {
        return state.view().job_summary(job_key("a"))->summary(0);
    }
    AllocationPtr allocation(std::uint32_t number) {
        return state.view().allocation(allocation_id(number));
    }
};

TEST(ApplyReport, OrderAndEndsHoldFromLevelFourOn) {
    for (const std::uint32_t level : {3U, 4U}) {
        Cluster world;
        world.must(entries::level_change(level));
        world.place(make_allocation(1, "a"));
        const auto report = [&](const char* status, std::uint64_t sequence) {
            schema::Allocation one;
            one.set_report_sequence(sequence);
            world.report(1, status, one);
        };
        const auto expect = [&](const char* at_four, const char* before) {
            EXPECT_EQ(world.allocation(1)->body.client_status(), level == 4 ? at_four : before);
        };
        report("running", 7);
        world.place(make_allocation(1, "a"));  // an update in place, planned before that report
        EXPECT_EQ(world.allocation(1)->body.unpack().report_sequence(), level == 4 ? 7U : 0U);
        report("pending", 6);
        expect("running", "pending");
        world.stop(1, "lost");
        report("failed", 8);
        expect("failed", "failed");
        report("complete", 9);
        expect("failed", "complete");
        schema::Allocation unknown = make_allocation(1, "a");
        unknown.set_client_status("unknown");
        world.place(unknown);
        expect("failed", "unknown");
        world.stop(1, "lost");
        expect("failed", "lost");
    }
}

TEST(ApplyPlan, ANewAllocationSharesTheRecordOfItsJob) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.place(make_allocation(2, "a", 2));
    AllocationPtr one = world.allocation(1);
    ASSERT_TRUE(one);
    EXPECT_EQ(one->body.client_status(), "pending");
    EXPECT_EQ(one->body.desired_status(), "run");
    EXPECT_EQ(one->body.create_index(), 13U);
    EXPECT_EQ(one->body.alloc_modify_index(), 13U);
    EXPECT_EQ(one->job, world.allocation(2)->job);
    EXPECT_EQ(one->job->version(), 0U);
    EXPECT_EQ(world.summary().starting(), 2);
}

TEST(ApplyPlan, NodeUsageCountsOnlyWhatIsNotTerminal) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.place(make_allocation(2, "a"));
    EXPECT_EQ(world.state.view().usage(node_id(1)),
              (Usage{.cpu_mhz = 200, .memory_mb = 128, .memory_max_mb = 128, .allocations = 2}));
    world.stop(1);
    EXPECT_EQ(world.state.view().usage(node_id(1)).allocations, 1);
    world.report(2, "failed");
    EXPECT_EQ(world.state.view().usage(node_id(1)), Usage{});
}

TEST(ApplyPlan, AnAllocationForAStoppedJobIsDroppedSilently) {
    Cluster world;
    world.must(entries::job_stop("a"));
    world.place(make_allocation(1, "a"));
    EXPECT_FALSE(world.allocation(1));
}

TEST(ApplyPlan, AnInPlaceUpdateKeepsWhatTheClientReportedAndMovesToTheNewVersion) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.report(1, "running");
    world.register_job(make_job("a", 3));
    world.place(make_allocation(1, "a"));
    AllocationPtr row = world.allocation(1);
    EXPECT_EQ(row->body.client_status(), "running");
    EXPECT_EQ(row->body.create_index(), 13U);
    EXPECT_EQ(row->job->version(), 1U);
    EXPECT_EQ(world.state.view().tables().of<AllocationJobs>().size(), 1U)
        << "nobody refers to the old version any more";
}

TEST(ApplyPlan, AReplacementIsLinkedFromTheOneItReplaces) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    schema::Allocation next = make_allocation(2, "a", 2);
    next.set_previous_allocation(allocation_id(1).raw());
    world.place(next);
    EXPECT_EQ(world.allocation(1)->body.next_allocation(), allocation_id(2).raw());
}

TEST(ApplyPlan, AStopChangesTheWishAndLeavesTheReportToTheClient) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.report(1, "running");
    world.stop(1);
    EXPECT_EQ(world.allocation(1)->body.desired_status(), "stop");
    EXPECT_EQ(world.allocation(1)->body.client_status(), "running");
    EXPECT_EQ(world.summary().running(), 1);
    world.report(1, "complete");
    EXPECT_EQ(world.summary().running(), 0);
    EXPECT_EQ(world.summary().complete(), 1);
}

TEST(ApplyPlan, ALostAllocationIsMarkedByThePlanAndItsStateNoted) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.stop(1, "lost");
    AllocationPtr row = world.allocation(1);
    EXPECT_EQ(row->client_status, ClientStatus::lost);
    ASSERT_EQ(row->body.alloc_states().size(), 1U);
    EXPECT_EQ(row->body.alloc_states()[0].value(), "lost");
    EXPECT_EQ(world.summary().lost(), 1);
    EXPECT_EQ(world.summary().starting(), 0);
}

TEST(ApplyReport, AClientsOwnReportDoesNotMakeItPullAgain) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.report(1, "running");
    AllocationPtr row = world.allocation(1);
    EXPECT_EQ(row->body.modify_index(), 14U);
    EXPECT_EQ(row->body.alloc_modify_index(), 13U);
}

TEST(ApplyReport, OnlyWhatAClientOwnsIsTakenFromIt) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    schema::Allocation report;
    report.set_desired_status("stop");
    report.set_node_id(node_id(2).raw());
    world.report(1, "running", report);
    EXPECT_EQ(world.allocation(1)->desired_status, DesiredStatus::run);
    EXPECT_EQ(world.allocation(1)->node_id, node_id(1));
}

TEST(ApplyReport, FailedAndCompleteAreCumulative) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.report(1, "failed");
    world.report(1, "running");
    EXPECT_EQ(world.summary().failed(), 1);
    EXPECT_EQ(world.summary().running(), 1);
}

TEST(ApplyTransition, OnlyMembersThatAreSetOverwrite) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    auto move = [&world](void (*set)(schema::DesiredTransition&)) {
        schema::Entry entry;
        auto& one = *entry.mutable_transition_allocations()->add_transitions();
        one.set_allocation_id(allocation_id(1).raw());
        set(*one.mutable_transition());
        world.must(entry);
    };
    move([](schema::DesiredTransition& it) { it.set_migrate(true); });
    move([](schema::DesiredTransition& it) { it.set_no_shutdown_delay(false); });
    const schema::DesiredTransition now = world.allocation(1)->body.desired_transition();
    EXPECT_TRUE(now.migrate());
    EXPECT_TRUE(now.has_no_shutdown_delay());
    EXPECT_FALSE(now.has_reschedule());
}

TEST(ApplyTransition, AStoppedJobMayForgoTheShutdownDelaysOfWhatStillRuns) {
    Cluster world;
    world.register_job(make_job("b"));
    for (std::uint32_t number : {1U, 2U}) world.place(make_allocation(number, "a"));
    world.place(make_allocation(3, "b"));
    world.report(1, "complete");
    schema::Entry entry = entries::job_stop("a");
    entry.mutable_deregister_job()->set_no_shutdown_delay(true);
    world.must(entry);
    world.stop(2);
    const auto hurries = [&world](std::uint32_t number) {
        return world.allocation(number)->body.desired_transition().no_shutdown_delay();
    };
    EXPECT_FALSE(hurries(1)) << "it is over";
    EXPECT_TRUE(hurries(2)) << "also once it is told to stop";
    EXPECT_FALSE(hurries(3)) << "of another job";
}

TEST(ApplyReap, AReapedAllocationTakesItsJobRecordWithIt) {
    Cluster world;
    world.place(make_allocation(1, "a"));
    world.report(1, "complete");
    schema::Entry entry;
    entry.mutable_reap()->add_allocation_ids(allocation_id(1).raw());
    entry.mutable_reap()->add_evaluation_ids(evaluation_id(1).raw());
    world.must(entry);
    EXPECT_FALSE(world.allocation(1));
    EXPECT_TRUE(world.state.view().tables().of<AllocationJobs>().empty());
    EXPECT_EQ(world.state.view().job(job_key("a"))->status(), "dead");
}

// ---- deployments

struct Rollout : Cluster {
    Rollout() {
        deployment.set_id(deployment_id(1).raw());
        deployment.set_namespace_("default");
        deployment.set_job_id("a");
        deployment.set_status("running");
        schema::DeploymentState& group = *deployment.add_task_groups();
        group.set_group("web");
        group.set_desired_total(2);
        group.set_desired_canaries(1);
        group.set_progress_deadline(600'000'000'000);
    }
    schema::Deployment deployment;
    void roll(std::uint32_t number, bool canary) {
        schema::Allocation allocation = make_allocation(number, "a");
        allocation.set_deployment_id(deployment_id(1).raw());
        if (canary) allocation.mutable_deployment_status()->set_canary(true);
        place(allocation, &deployment);
    }
    void health(std::uint32_t number, bool healthy) {
        schema::Allocation details;
        details.mutable_deployment_status()->set_healthy(healthy);
        details.mutable_deployment_status()->set_timestamp(wall_ns);
        report(number, "running", details);
    }
    schema::DeploymentState group() {
        return state.view().deployment(deployment_id(1))->task_groups(0);
    }
};

TEST(ApplyReap, FromLevelFiveOnItSparesWhatCameIntoUseMeanwhile) {
    for (const std::uint32_t level : {4U, 5U}) {
        Rollout world;
        world.must(entries::level_change(level));
        world.roll(1, false);
        world.report(1, "running");
        world.register_job(make_job("b", 1, "batch"), 2);
        world.evaluate(make_evaluation(2, "b", "complete"));
        schema::Entry entry;
        schema::JobVersionTagging& tagging = *entry.mutable_tag_job_version();
        tagging.set_namespace_("default");
        tagging.set_job_id("b");
        tagging.mutable_tag()->set_name("kept");
        world.must(entry);

        schema::Reaping& reap = *entry.mutable_reap();
        reap.add_allocation_ids(allocation_id(1).raw());
        reap.add_evaluation_ids(evaluation_id(1).raw());
        reap.add_deployment_ids(deployment_id(1).raw());
        schema::UnusedJob& job = *reap.add_jobs();
        job.set_namespace_("default");
        job.set_job_id("b");
        job.set_job_modify_index(world.state.view().job(job_key("b"))->job_modify_index());
        world.must(entry);
        const StateView view = world.state.view();
        EXPECT_EQ(view.allocation(allocation_id(1)) != nullptr, level == 5);
        EXPECT_EQ(view.evaluation(evaluation_id(1)) != nullptr, level == 5);
        EXPECT_EQ(view.deployment(deployment_id(1)) != nullptr, level == 5);
        EXPECT_EQ(view.job(job_key("b")) != nullptr, level == 5);
    }
}

TEST(ApplySummary, FromLevelFiveOnANewJobCountsTheChildrenOfItsPurgedNamesake) {
    for (const std::uint32_t level : {4U, 5U}) {
        World world;
        world.must(entries::level_change(level));
        schema::Job parent = make_job("a", 1, "batch"), child = make_job("a/1", 1, "batch");
        parent.mutable_parameterized_job();
        child.set_parent_id("a");
        world.register_job(parent);
        world.register_job(child, 1);
        world.must(entries::job_purge("a"));
        world.register_job(parent);
        EXPECT_EQ(world.state.view().job_summary(job_key("a"))->children().pending(),
                  level == 5 ? 1 : 0);
    }
}

TEST(ApplyDeployment, CountersFollowPlacementAndHealth) {
    Rollout world;
    world.roll(1, true);
    EXPECT_EQ(world.group().placed_allocs(), 1);
    EXPECT_EQ(world.group().placed_canaries_size(), 1);
    std::int64_t first_deadline = world.group().require_progress_by();
    EXPECT_EQ(first_deadline, world.wall_ns + 600'000'000'000);
    world.health(1, true);
    EXPECT_EQ(world.group().healthy_allocs(), 1);
    EXPECT_GE(world.group().require_progress_by(), first_deadline);
    world.health(1, false);
    EXPECT_EQ(world.group().healthy_allocs(), 0);
    EXPECT_EQ(world.group().unhealthy_allocs(), 1);
    world.health(1, true);
    EXPECT_EQ(world.group().healthy_allocs(), 0) << "a way back is not counted";
    EXPECT_TRUE(world.allocation(1)->body.deployment_status().canary());
}

TEST(ApplyDeployment, PromotionNeedsItsHealthyCanaries) {
    Rollout world;
    world.roll(1, true);
    schema::Entry promote;
    promote.mutable_change_deployment()->set_deployment_id(deployment_id(1).raw());
    promote.mutable_change_deployment()->set_promote_all(true);
    Digest before = world.state.digest();
    ApplyResult refused = world.apply(promote);
    EXPECT_EQ(refused.outcome, Applied::refused);
    EXPECT_EQ(refused.error.message, "Task group \"web\" has 0/1 healthy allocations");
    EXPECT_EQ(world.state.digest(), before);
    world.health(1, true);
    world.must(promote);
    EXPECT_TRUE(world.group().promoted());
    EXPECT_FALSE(world.allocation(1)->body.deployment_status().canary());
    EXPECT_EQ(world.allocation(1)->body.alloc_modify_index(), world.state.applied_index());
}

TEST(ApplyDeployment, PromotionAndHealthWithoutADeploymentAreRefused) {
    Rollout world;
    world.roll(1, true);
    schema::Entry promote;
    promote.mutable_change_deployment()->set_promote_all(true);
    EXPECT_EQ(world.apply(promote).error.code, Errc::invalid_argument);
    schema::Entry health;
    health.mutable_change_deployment()->add_healthy_allocation_ids(allocation_id(9).raw());
    EXPECT_EQ(world.apply(health).error.code, Errc::invalid_argument);
    health.mutable_change_deployment()->set_deployment_id(deployment_id(1).raw());
    EXPECT_EQ(world.apply(health).error.code, Errc::not_found);
}

TEST(ApplyDeployment, SuccessMarksTheJobVersionStableAndIsFinal) {
    Rollout world;
    world.roll(1, false);
    const auto entry = entries::deployment_status_change(deployment_id(1).raw(), "successful");
    world.must(entry);
    EXPECT_TRUE(world.state.view().job(job_key("a"))->stable());
    EXPECT_TRUE(world.state.view().job_version(job_key("a"), 0)->stable());
    ApplyResult again = world.apply(entry);
    EXPECT_EQ(again.outcome, Applied::refused);
}

TEST(ApplyDeployment, APlanFromAnOldViewDoesNotUndoWhatHasHappenedSince) {
    Rollout world;
    world.roll(1, true);
    world.health(1, true);
    world.roll(2, false);  // carries the deployment as it was before any allocation
    EXPECT_EQ(world.group().placed_allocs(), 2);
    EXPECT_EQ(world.group().healthy_allocs(), 1);
    EXPECT_EQ(world.group().placed_canaries_size(), 1);
}

// ---- evaluations

TEST(ApplyEvaluation, ACompleteOneCancelsWhatWaitedForTheSameJob) {
    Cluster world;
    world.evaluate(make_evaluation(2, "a", "blocked"));
    world.evaluate(make_evaluation(1, "a", "complete"));
    EvaluationPtr blocked = world.state.view().evaluation(evaluation_id(2));
    EXPECT_EQ(blocked->status(), "canceled");
    EXPECT_EQ(blocked->status_description(),
              "evaluation " + evaluation_id(1).text() + " successful");
}

TEST(ApplyEvaluation, QueuedCountsOverwriteTheSummary) {
    Cluster world;
    schema::Evaluation evaluation = make_evaluation(1, "a", "pending");
    schema::IntPair& queued = *evaluation.add_queued_allocations();
    queued.set_key("web");
    queued.set_value(2);
    world.evaluate(evaluation);
    EXPECT_EQ(world.summary().queued(), 2);
    world.place(make_allocation(1, "a"));
    EXPECT_EQ(world.summary().queued(), 1);
}

TEST(ReconcileSummaries, CountsAnewWhatIsThere) {
    World world;
    world.register_node(1);
    world.register_job(make_job("a", 3), 1);
    for (std::uint32_t number = 1; number <= 3; ++number) {
        world.place(make_allocation(number, "a"));
        world.report(number, number == 1 ? "failed" : "running");
    }
    schema::Entry reap;
    reap.mutable_reap()->add_allocation_ids(allocation_id(1).raw());
    world.must(reap);
    const auto group = [&] { return world.state.view().job_summary(job_key("a"))->summary(0); };
    EXPECT_EQ(group().failed(), 1) << "it counts what has happened";
    EXPECT_EQ(group().running(), 2);
    schema::Entry reconcile;
    reconcile.mutable_reconcile_summaries();
    world.must(reconcile);
    EXPECT_EQ(group().failed(), 0);
    EXPECT_EQ(group().running(), 2);
    EXPECT_EQ(group().starting(), 0);
}

}  // namespace
}  // namespace drover::state
