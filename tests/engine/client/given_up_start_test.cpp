// Tests tasks that are stopped while they are still starting.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

TEST(GivenUpStart, stopping_a_starting_task_cancels_the_start) {
    ScriptedHost host;
    host.driver = ScriptedHost::Driver::holds;
    host.place_and_run(1, {});
    ASSERT_EQ(host.held.size(), 1U);
    EXPECT_TRUE(host.given_up.empty());
    const TaskKey key = *host.held.begin();
    host.want_stopped(1);
    host.publish();
    host.settle();
    EXPECT_EQ(host.given_up, std::vector{key});
    host.happened.emplace_back(TaskStartFailed{key, "", true});
    host.advance(seconds{2});
    EXPECT_EQ(host.reported(1), "complete");
    EXPECT_FALSE(host.task_state(1, "web").failed());
    const auto types = host.event_types(1, "web");
    EXPECT_EQ(types.back(), "Killed");
    EXPECT_EQ(std::ranges::count(types, "Driver Failure"), 0);
}

// The agent repeats the start, since it may already have happened. The host must not begin a
// download for it.
TEST(GivenUpStart, the_start_is_also_cancelled_across_an_agent_restart) {
    ScriptedHost host;
    host.driver = ScriptedHost::Driver::holds;
    host.place_and_run(1, {});
    const TaskKey key = *host.held.begin();
    host.want_stopped(1);
    host.publish();
    host.restart_agent();
    host.settle();
    EXPECT_EQ(std::ranges::count(host.given_up, key), 1);
    host.happened.emplace_back(TaskStartFailed{key, "", true});
    host.advance(seconds{2});
    EXPECT_EQ(host.reported(1), "complete");
}

}  // namespace
}  // namespace drover::client
