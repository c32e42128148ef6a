// Tests that only the tasks of a dispatched job receive a payload.
#include <gtest/gtest.h>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

TEST(AgentPayload, is_for_dispatched_jobs_alone) {
    ScriptedHost host;
    host.settle();
    for (const int number : {1, 2}) {
        auto& job = *host.place(number, JobSpec{}).mutable_job();
        job.mutable_task_groups(0)->mutable_tasks(0)->mutable_dispatch_payload();
        job.set_dispatched(number == 2);
        host.publish();
        host.advance(seconds{2});
        ASSERT_TRUE(host.runs(number, "web"));
        EXPECT_EQ(host.last<StartTask>().payload.has_value(), number == 2);
    }
}

}  // namespace
}  // namespace drover::client
