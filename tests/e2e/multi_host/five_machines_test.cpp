// Tests the manual's multi-machine setup: agents with default settings and only join addresses
// form a cluster and run jobs. The scenario three-servers-form-a-cluster-in-five-seconds bounds the
// time that this takes.
#include <gtest/gtest.h>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;

// A job that runs on both nodes. It uses mock_driver, which needs no configuration.
Json greeting() {
    const Json config = Json::Object{{"run_for", "1h"}, {"stdout_string", "good morning\n"}};
    const Json task = Json::Object{{"Name", "main"},
                                   {"Driver", "mock_driver"},
                                   {"Config", config},
                                   {"Resources", Json::Object{{"CPU", 20}, {"MemoryMB", 16}}}};
    const Json apart = Json::Object{{"Operand", "distinct_hosts"}, {"RTarget", "true"}};
    const Json group = Json::Object{{"Name", "group"},
                                    {"Count", 2},
                                    {"Constraints", Json::Array{apart}},
                                    {"Tasks", Json::Array{task}}};
    return Json::Object{{"Job", Json::Object{{"ID", "greeting"},
                                             {"Name", "greeting"},
                                             {"Type", "service"},
                                             {"Datacenters", Json::Array{"dc1"}},
                                             {"TaskGroups", Json::Array{group}}}}};
}

class FiveMachines : public testing::TestWithParam<HostOptions> {};

TEST_P(FiveMachines, with_only_join_addresses_form_a_cluster_and_run_a_job) {
    if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    Cluster cluster{AsTheyCome{GetParam(), ""}};
    cluster.start();
    ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
    EXPECT_TRUE(eventually([&] { return cluster.know_each_other(); }));

    ASSERT_EQ(cluster.client(0).api().register_job(greeting()).fate, Written::Fate::done);
    ASSERT_TRUE(eventually([&] { return cluster.runs("greeting", 2); }));
    const auto allocations = cluster.server(0).api().get("/v1/job/greeting/allocations");
    ASSERT_TRUE(allocations);
    for (const auto& allocation : items(*allocations)) {
        for (const Machine* machine : cluster.machines()) {
            std::string output;
            EXPECT_EQ(machine->command({"alloc", "logs", text(allocation, {"ID"})}, output), 0)
                << machine->name() << ": " << output;
            EXPECT_EQ(output, "good morning\n") << machine->name();
            output.clear();
            EXPECT_EQ(machine->command({"alloc", "fs", text(allocation, {"ID"}), "alloc"}, output),
                      0)
                << machine->name() << ": " << output;
            EXPECT_NE(output.find("logs/"), std::string::npos) << machine->name() << output;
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
