// Tests `server join` on servers that have no join addresses configured.
#include <gtest/gtest.h>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;

class Joining : public testing::Test {
protected:
    void SetUp() override {
        if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    }

    static int join(const Machine& on, const std::vector<std::string>& addresses,
                    std::string& output) {
        std::vector<std::string> arguments{"server", "join"};
        arguments.insert(arguments.end(), addresses.begin(), addresses.end());
        return on.command(std::move(arguments), output);
    }
    static bool answers(const Machine& machine) {
        return machine.api().get("/v1/agent/members").has_value();
    }
};

TEST_F(Joining, servers_that_wait_for_each_other_form_a_cluster) {
    Cluster cluster{AsTheyCome{{}, "", 3, 0, 3}};
    cluster.start();
    for (std::size_t i = 0; i < 3; ++i)
        ASSERT_TRUE(eventually([&] { return answers(cluster.server(i)); }));
    EXPECT_FALSE(cluster.leader());
    const auto address = [&](std::size_t i) {
        return cluster.host_of(cluster.server(i)).address();
    };
    std::string output;
    EXPECT_EQ(join(cluster.server(2), {address(0), address(1) + ":4648"}, output), 0) << output;
    EXPECT_EQ(output, "Joined 2 servers successfully\n");
    EXPECT_TRUE(eventually([&] { return cluster.agrees() && cluster.know_each_other(); }));
}

TEST_F(Joining, a_failed_join_reports_the_reason) {
    Cluster cluster{AsTheyCome{{}, "", 2, 0, 1}};  // each server bootstraps its own cluster
    cluster.start();
    for (std::size_t i = 0; i < 2; ++i)
        ASSERT_TRUE(eventually([&] { return answers(cluster.server(i)); }));
    const std::string other = cluster.host_of(cluster.server(1)).address();
    std::string output;
    EXPECT_EQ(join(cluster.server(0), {other + ":1"}, output), 1);
    EXPECT_TRUE(output.contains(other + ":1: Connection refused")) << output;
    EXPECT_EQ(join(cluster.server(0), {other}, output), 0) << output;
    EXPECT_TRUE(output.contains("belongs to another cluster")) << output;
    // The servers keep contacting each other after the command, and both log the conflict.
    for (const Machine* server : cluster.machines())
        EXPECT_TRUE(server->await_log("belongs to another cluster"));
}

}  // namespace
}  // namespace drover::agent::hosts
