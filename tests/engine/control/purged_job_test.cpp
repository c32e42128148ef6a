// Tests that a job that is purged and registered again ignores its predecessor's allocations and
// evaluations, and does not block their garbage collection.
#include <gtest/gtest.h>

#include "engine/control/watchers/garbage.hpp"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

TEST(PurgedJob, counts_for_nothing_in_the_next_job_of_its_id) {
    for (const std::string type : {"service", "batch", "system", "sysbatch"}) {
        for (const std::string status : {"failed", "complete", "running"}) {
            SCOPED_TRACE(type + ", " + status);
            Harness harness;
            harness.add_nodes(1);
            harness.run(make_job("api", 1, type));
            const auto old = harness.live("api").at(0);
            harness.report(old, status);
            harness.deregister("api", true);
            const auto output = harness.run(make_job("api", 1, type));
            EXPECT_EQ(output.created_size(), 0);
            const auto live = harness.live("api");
            ASSERT_EQ(live.size(), 1U);
            EXPECT_NE(live[0]->id, old->id);
            EXPECT_TRUE(live[0]->body.previous_allocation().empty());
            EXPECT_TRUE(live[0]->body.reschedule_tracker().events().empty());
        }
    }
}

TEST(PurgedJob, leaves_evaluations_that_go_by_the_type_of_the_next_job) {
    Harness harness;
    harness.add_nodes(1);
    const auto follow_up = harness.make_evaluation("api", "service", "alloc-reschedule");
    harness.run(make_job("api", 1, "batch"));
    harness.report(harness.live("api").at(0), "complete");
    EXPECT_TRUE(placements(harness.dry(follow_up)).empty()) << "the work is done";

    harness.deregister("api", true);
    auto parent = make_job("api", 1, "batch");
    parent.mutable_parameterized_job();
    harness.register_job(parent);
    EXPECT_TRUE(placements(harness.dry(follow_up)).empty()) << "only its children run";
}

TEST(PurgedJob, leaves_failed_allocations_that_are_garbage) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(make_job("api", 1));
    const auto old = harness.live("api").at(0);
    harness.report(old, "failed");
    harness.deregister("api", true);
    harness.run(make_job("api", 1));
    control::GarbageWalk walk;
    schema::Reaping reaping;
    control::collect_garbage(harness.view(), {}, harness.wall, 100, walk, reaping);
    ASSERT_EQ(reaping.allocation_ids_size(), 1);
    EXPECT_EQ(reaping.allocation_ids(0), old->id.raw());
}

}  // namespace
}  // namespace drover::scheduler::testing
