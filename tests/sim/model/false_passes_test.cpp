// Tests that an earlier failure of a job does not excuse a later outage.
#include <gtest/gtest.h>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"

namespace drover::sim {
namespace {

std::string failed_check(const std::string& job_keys, const std::string& blocks,
                         const std::string& steps) {
    const auto scenario = read_scenario(
        "format: sim/1\nname: outage\ncluster: {servers: 1, nodes: [{count: 3}]}\n"
        "load: [{job: {" +
            job_keys + R"(hcl: "job \"web\" {\ngroup \"g\" {\ncount = 3\n)" + blocks +
            R"(\ntask \"t\" {\ndriver = \"exec\"\n}\n}\n}"}}])"
            "\ntimeline: [" +
            steps + "]\n",
        "outage.yaml");
    return scenario ? run(*scenario, 1, nullptr).check : scenario.error().message;
}

const std::string drain_of_all = ", {at: 58s, do: drain, target: nodes, deadline: 0}";

TEST(FalsePasses, a_collected_failure_excuses_no_outage) {
    const std::string blocks = R"(restart {\nattempts = 0\n}\nreschedule {\nattempts = 5\n)"
                               R"(interval = \"1h\"\nunlimited = false\ndelay = \"5s\"\n})";
    const std::string steps =
        "{at: 20s, do: exit-tasks, target: 'holder(alloc=web[0])'}, {at: 50s, do: collect-garbage}";
    EXPECT_EQ(failed_check("", blocks, steps), "");
    EXPECT_EQ(failed_check("", blocks, steps + drain_of_all), "converge");
}

TEST(FalsePasses, a_failed_deployment_excuses_no_outage) {
    const std::string steps =
        "{at: 30s, do: register-job, job: web}, {at: 32s, do: fail-deployment, job: web}";
    EXPECT_EQ(failed_check("", "", steps), "");
    EXPECT_EQ(failed_check("", "", steps + drain_of_all), "converge");
}

TEST(FalsePasses, a_crash_loop_is_not_idle) {
    const std::string blocks = R"(update {\nmax_parallel = 0\n}\nrestart {\nattempts = 20\n)"
                               R"(delay = \"1s\"\ninterval = \"30s\"\nmode = \"delay\"\n})";
    EXPECT_EQ(failed_check("run_for: 6s, ", blocks, ""), "idle");
}

}  // namespace
}  // namespace drover::sim
