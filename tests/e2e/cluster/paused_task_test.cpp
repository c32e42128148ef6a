// Tests `alloc pause` and `disable_remote_exec` through each agent of a cluster: the task's own
// node, the server (which forwards to that node), and another node (which forwards to the server).
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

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
        const fs::path file = cluster_.root() / "web.nomad.hcl";
        std::ofstream{file} << job_file;
        EXPECT_TRUE(eventually([&] {
            std::string output;
            return cluster_.server(0).command({"job", "run", "-detach", file.string()}, output) ==
                   0;
        }));
        EXPECT_TRUE(reaches_state("running"));
    }

    Json allocation() {
        const auto all = cluster_.server(0).api().get("/v1/allocations");
        return all && !items(*all).empty() ? items(*all).front() : Json{};
    }
    bool reaches_state(const std::string& state) {
        return eventually(
            [&] { return text(allocation(), {"TaskStates", "server", "State"}) == state; });
    }
    std::string command(const Machine& machine, const std::vector<std::string>& rest, int code) {
        std::string output;
        std::vector<std::string> arguments{"alloc"};
        arguments.insert(arguments.end(), rest.begin(), rest.end());
        EXPECT_EQ(machine.command(arguments, output), code) << machine.name() << ": " << output;
        return output;
    }

    Cluster cluster_{OnLoopback{.clients = 2, .in_client = "disable_remote_exec = true"}};
};

TEST_F(PausedTasks, are_paused_and_resumed_through_any_agent) {
    for (const Machine* machine : cluster_.machines()) {
        command(*machine, {"pause", "-job", "web", "server"}, 0);
        EXPECT_EQ(command(*machine, {"pause", "-status", "-job", "web", "server"}, 0),
                  "Pause state: \"force_pause\"\n");
        EXPECT_TRUE(reaches_state("pending"));
        command(*machine, {"pause", "-state=scheduled", "-task=server", "-job", "web"}, 0);
        EXPECT_EQ(command(*machine, {"pause", "-status", "-job", "web", "server"}, 0),
                  "Pause state: \"\"\n");
        EXPECT_TRUE(reaches_state("running"));
    }
    const Machine& any = cluster_.client(1);
    EXPECT_NE(command(any, {"pause", "-state=stop", "-job", "web"}, 1)
                  .find("-state must be pause, run or scheduled, not \"stop\""),
              std::string::npos);
    EXPECT_NE(command(any, {"pause", "-status", "-job", "web"}, 1).find("specify the task"),
              std::string::npos);

    for (const Machine* machine : cluster_.machines()) {
        const std::string error_text = command(
            *machine, {"exec", "-address=" + machine->url(), "-task=server", "-job", "web", "true"},
            1);
        EXPECT_NE(error_text.find("disable_remote_exec"), std::string::npos) << error_text;
    }

    // One task is paused and the other is still starting. Neither may block the job from stopping.
    command(any, {"pause", "-job", "web", "server"}, 0);
    EXPECT_TRUE(reaches_state("pending"));
    std::string output;
    EXPECT_EQ(any.command({"job", "stop", "-detach", "web"}, output), 0) << output;
    EXPECT_TRUE(eventually([&] { return text(allocation(), {"ClientStatus"}) == "complete"; }));
}

}  // namespace
}  // namespace drover::agent::cluster
