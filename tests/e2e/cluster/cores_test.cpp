// A real task on cores of its own, from the job file to the kernel.
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

std::string job_with(int cores) {
    return R"(
job "pinned" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo told $NOMAD_CPU_CORES; grep Cpus_allowed /proc/$$/status; sleep 99"]
      }
      resources {
        cores  = )" +
           std::to_string(cores) + R"(
        memory = 16
        numa { affinity = "prefer" }
      }
    }
  }
}
)";
}

TEST(DevAgent, runs_a_task_on_the_core_that_it_has_to_itself) {
    if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
    DevMachine agent;
    ASSERT_TRUE(agent.wait_until_ready());
    const auto file = agent.directory() / "pinned.hcl";
    const auto run = [&](std::vector<std::string> arguments) {
        std::string output;
        (void)agent.command(std::move(arguments), output);
        return output;
    };
    std::ofstream{file} << job_with(60'000);
    const std::string plan = run({"job", "plan", file.string()});
    EXPECT_NE(plan.find("missing reservable cores"), std::string::npos) << plan;
    std::ofstream{file} << job_with(1);
    run({"job", "run", "-detach", file.string()});
    std::string id;
    ASSERT_TRUE(eventually([&] {
        const auto allocations = agent.api().get("/v1/job/pinned/allocations");
        if (!allocations || items(*allocations).empty()) return false;
        id = text(items(*allocations).front(), {"ID"});
        return run({"alloc", "logs", id}).find("Cpus_allowed_list") != std::string::npos;
    }));
    const std::string output = run({"alloc", "logs", id});
    const std::string before = "told ";
    ASSERT_TRUE(output.starts_with(before)) << output;
    const std::string core = output.substr(before.size(), output.find('\n') - before.size());
    EXPECT_FALSE(core.empty());
    EXPECT_NE(output.find("Cpus_allowed_list:\t" + core + "\n"), std::string::npos) << output;
    const std::string status = run({"alloc", "status", id});
    EXPECT_NE(status.find("MHz (cores " + core + ")"), std::string::npos) << status;
    const std::string node = run({"node", "status", "-self"});
    EXPECT_NE(node.find("Reserved Cores"), std::string::npos) << node;
}

}  // namespace
}  // namespace drover::agent::cluster
