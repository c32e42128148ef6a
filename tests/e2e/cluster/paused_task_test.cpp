// Tests `alloc pause` and `disable_remote_exec` through each agent of a cluster: the task's own
// node, the server (which forwards to that node), and another node (which forwards to the server).
#include <gtest/gtest.h>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {
namespace {

const char* const job_file = R"(
job "web" {
  group "web" {
    task "server" {
      driver = "mock_driver"
      config {
        run_for = "1h"
      }
    }
    task "slow" {
      driver = "mock_driver"
      config {
        start_block_for = "1h"
      }
    }
  }
})";

class PausedTasks : public testing::Test {
protected:
    PausedTasks() {
        cluster_.start();
        EXPECT_TRUE(cluster_.server(0).await_leader());
        cluster_.server(0).run_job(job_file);
        EXPECT_TRUE(reaches_state("running"));
    }

    Json allocation() { return cluster_.server(0).first_allocation("web"); }

    bool reaches_state(const std::string& state) {
        return eventually(
            [&] { return text(allocation(), {"TaskStates", "server", "State"}) == state; });
    }

    Cluster cluster_{OnLoopback{.clients = 2, .in_client = "disable_remote_exec = true"}};
};

TEST_F(PausedTasks, are_paused_and_resumed_through_any_agent) {
    for (const Machine* machine : cluster_.machines()) {
        machine->cli({"alloc", "pause", "-job", "web", "server"});
        EXPECT_EQ(machine->cli({"alloc", "pause", "-status", "-job", "web", "server"}),
                  "Pause state: \"force_pause\"\n");
        EXPECT_TRUE(reaches_state("pending"));
        machine->cli({"alloc", "pause", "-state=scheduled", "-task=server", "-job", "web"});
        EXPECT_EQ(machine->cli({"alloc", "pause", "-status", "-job", "web", "server"}),
                  "Pause state: \"\"\n");
        EXPECT_TRUE(reaches_state("running"));
    }
    const Machine& any = cluster_.client(1);
    EXPECT_TRUE(any.cli({"alloc", "pause", "-state=stop", "-job", "web"}, 1)
                    .contains("-state must be pause, run or scheduled, not \"stop\""));
    EXPECT_TRUE(
        any.cli({"alloc", "pause", "-status", "-job", "web"}, 1).contains("specify the task"));

    for (const Machine* machine : cluster_.machines()) {
        const std::string error_text =
            machine->cli({"alloc", "exec", "-task=server", "-job", "web", "true"}, 1);
        EXPECT_TRUE(error_text.contains("disable_remote_exec")) << error_text;
    }

    // One task is paused and the other is still starting. Neither may block the job from stopping.
    any.cli({"alloc", "pause", "-job", "web", "server"});
    EXPECT_TRUE(reaches_state("pending"));
    any.cli({"job", "stop", "-detach", "web"});
    EXPECT_TRUE(eventually([&] { return text(allocation(), {"ClientStatus"}) == "complete"; }));
}

}  // namespace
}  // namespace drover::agent::cluster
