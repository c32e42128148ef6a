// Tests that a node with `drain_on_shutdown` stops its tasks before its agent exits.
#include <gtest/gtest.h>

#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

// The dev agent acts as the server. Its own node has too little memory, so the job runs on `node_`.
class DrainOnShutdown : public testing::Test {
protected:
    void start_node(const std::string& leaves, const std::string& drain) {
        ASSERT_TRUE(server_.wait_until_ready());
        node_.configure("leave_on_terminate = " + leaves + "\n" + raw_exec_block +
                        client_block({server_.rpc()}, "drain_on_shutdown {\n" + drain + "\n}"));
        node_.start();
        ASSERT_EQ(server_.api().register_job(job("web", 2)).fate, Written::Fate::done);
        ASSERT_TRUE(eventually([&] { return statuses() == "running running "; }));
    }
    std::string statuses() {
        std::string all;
        for (const Json& one : server_.allocations("web")) all += text(one, {"ClientStatus"}) + " ";
        return all;
    }

    DevMachine server_{"client {\n memory_total_mb = 1\n}\n"};
    Machine node_{"node", server_.folder.path()};
};

TEST_F(DrainOnShutdown, tasks_that_cannot_move_stop_at_the_deadline) {
    ASSERT_NO_FATAL_FAILURE(start_node("true", "deadline = \"1s\""));
    EXPECT_EQ(node_.stop(), 0);
    EXPECT_EQ(statuses(), "complete complete ");
    EXPECT_TRUE(mentions(node_.logged(), "the drain has ended"));
}

TEST_F(DrainOnShutdown, force_does_not_wait_for_the_deadline) {
    ASSERT_NO_FATAL_FAILURE(start_node("true", "force = true"));
    EXPECT_EQ(node_.stop(), 0);
    EXPECT_EQ(statuses(), "complete complete ");
}

TEST_F(DrainOnShutdown, an_agent_that_never_leaves_warns_and_keeps_its_tasks) {
    ASSERT_NO_FATAL_FAILURE(start_node("false", "force = true"));
    EXPECT_EQ(node_.stop(), 0);
    EXPECT_EQ(statuses(), "running running ");
    EXPECT_TRUE(mentions(node_.logged(), "client.drain_on_shutdown has no effect"));
}

TEST_F(DrainOnShutdown, an_agent_without_servers_says_so_and_exits) {
    ASSERT_NO_FATAL_FAILURE(start_node("true", ""));
    server_.pause();
    EXPECT_EQ(node_.stop(), 0);
    server_.resume();
    EXPECT_TRUE(mentions(node_.logged(), "the drain did not start"));
}

}  // namespace
}  // namespace drover::agent::cluster
