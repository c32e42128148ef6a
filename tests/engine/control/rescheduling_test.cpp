// Whether something else may make up for an allocation that failed.
#include "engine/control/watchers/rescheduling.hpp"

#include <gtest/gtest.h>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using scheduler::testing::Harness;
using scheduler::testing::make_job;
using scheduler::testing::minute;

// A policy of so many attempts in an hour: those of the hour before do not count.
TEST(Rescheduling, forgets_attempts_from_before_the_interval) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(make_job("web", 1));
    auto body = harness.live("web")[0]->body.unpack();
    body.mutable_reschedule_tracker()->add_events()->set_reschedule_time(harness.wall.value());
    const auto row = state::make_allocation_row(state::PackedAllocation{body}, {}, nullptr);
    schema::TaskGroup group;
    group.mutable_reschedule_policy()->set_attempts(1);
    group.mutable_reschedule_policy()->set_interval(60 * minute.count());
    EXPECT_FALSE(may_be_rescheduled(*row, &group, harness.wall + 59 * minute));
    EXPECT_TRUE(may_be_rescheduled(*row, &group, harness.wall + 60 * minute));
}

}  // namespace
}  // namespace drover::control
