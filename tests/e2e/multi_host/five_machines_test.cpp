// Tests the manual's multi-machine setup: agents with default settings and only join addresses
// form a cluster and run jobs. The scenario three-servers-form-a-cluster-in-five-seconds bounds the
// time that this takes.
#include <gtest/gtest.h>

#include "tests/e2e/harness/cluster.hpp"
#include "tests/e2e/harness/job_file.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;

// A job that runs on both nodes. It uses mock_driver, which needs no configuration.
const JobFile greeting{
    .id = "greeting",
    .in_group = "count = 2\n constraint { distinct_hosts = true }",
    .in_task = resources_block(20, 16) +
               "config {\n run_for = \"1h\"\n stdout_string = \"good morning\\n\"\n}",
    .driver = "mock_driver"};

class FiveMachines : public testing::TestWithParam<HostOptions> {};

TEST_P(FiveMachines, with_only_join_addresses_form_a_cluster_and_run_a_job) {
    if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    Cluster cluster{AsTheyCome{GetParam(), ""}};
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    EXPECT_TRUE(eventually([&] { return cluster.know_each_other(); }));

    cluster.client(0).run_job(greeting.hcl());
    ASSERT_TRUE(eventually([&] { return cluster.runs("greeting", 2); }));
    const Json allocations = cluster.server(0).json("GET", "/v1/job/greeting/allocations");
    for (const auto& allocation : items(allocations)) {
        for (const Machine* machine : cluster.machines()) {
            std::string output;
            EXPECT_EQ(machine->command({"alloc", "logs", text(allocation, {"ID"})}, output), 0)
                << machine->name() << ": " << output;
            EXPECT_EQ(output, "good morning\n") << machine->name();
            output.clear();
            EXPECT_EQ(machine->command({"alloc", "fs", text(allocation, {"ID"}), "alloc"}, output),
                      0)
                << machine->name() << ": " << output;
            EXPECT_TRUE(output.contains("logs/")) << machine->name() << output;
        }
    }
}

INSTANTIATE_TEST_SUITE_P(Hosts, FiveMachines,
                         testing::Values(HostOptions{Family::ipv4, true},
                                         HostOptions{Family::ipv4, false},
                                         HostOptions{Family::ipv6, true}),
                         [](const auto& given) {
                             return std::string{given.param.family == Family::ipv6 ? "ipv6"
                                                                                   : "ipv4"} +
                                    (given.param.default_route ? "" : "_without_default_route");
                         });

}  // namespace
}  // namespace drover::agent::hosts
