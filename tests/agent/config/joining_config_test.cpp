#include <gtest/gtest.h>

#include "agent/config/config.hpp"

namespace drover::agent {
namespace {

using std::chrono::seconds;

Config read(const std::string& text) {
    Config config;
    const auto merged = merge_text(config, "agent.hcl", text);
    EXPECT_TRUE(merged) << merged.error().message;
    return config;
}

TEST(JoiningConfig, takes_server_join_and_the_older_spellings) {
    const Config config = read(R"(
        server {
          retry_join     = ["10.0.0.1"]
          retry_interval = "5s"
          server_join {
            start_join = ["10.0.0.2"]
            retry_join = ["10.0.0.3"]
            retry_max  = 7
          }
        }
        client {
          server_join {
            retry_join     = ["10.0.0.4"]
            retry_interval = "2s"
          }
        })");
    const JoinBlock& join = config.server.join;
    EXPECT_EQ(join.start, std::vector<std::string>{"10.0.0.2"});
    EXPECT_EQ(join.retry, (std::vector<std::string>{"10.0.0.1", "10.0.0.3"}));
    EXPECT_EQ(join.retry_interval, seconds{5});
    EXPECT_EQ(join.retry_max, 7U);
    EXPECT_EQ(config.client.join.retry, std::vector<std::string>{"10.0.0.4"});
    EXPECT_EQ(config.client.join.retry_interval, seconds{2});
    EXPECT_TRUE(config.warnings.empty());
}

TEST(JoiningConfig, retries_every_second_by_default) {
    EXPECT_EQ(read("server {\n  retry_interval = \"0s\"\n}").server.join.retry_interval,
              seconds{1});
}

TEST(JoiningConfig, reads_the_autopilot_block) {
    const Config config = read(R"(
        autopilot {
          cleanup_dead_servers      = false
          last_contact_threshold    = "1s"
          max_trailing_logs         = 500
          min_quorum                = 3
          server_stabilization_time = "20s"
          enable_custom_upgrades    = true
        })");
    const auto& autopilot = config.server.autopilot;
    EXPECT_FALSE(autopilot.cleanup_dead_servers);
    EXPECT_EQ(autopilot.last_contact_threshold, seconds{1});
    EXPECT_EQ(autopilot.max_trailing_logs, 500U);
    EXPECT_EQ(autopilot.min_quorum, 3U);
    EXPECT_EQ(autopilot.server_stabilization_time, seconds{20});
    ASSERT_EQ(config.warnings.size(), 1U);
    EXPECT_TRUE(config.warnings[0].contains("autopilot.enable_custom_upgrades"));
}

TEST(JoiningConfig, needs_a_server_for_a_node_agent) {
    Config config = read(
        "data_dir = \"/tmp/d\"\nclient {\n  enabled = true\n}\nconsul { client_auto_join = false "
        "}");
    ASSERT_FALSE(check(config));
    config.client.join.retry = {"10.0.0.1"};
    EXPECT_TRUE(check(config));
    config.client.preferred_address_family = "ipv5";
    EXPECT_EQ(check(config).error().message,
              "client.preferred_address_family \"ipv5\": write ipv4 or ipv6");
}

}  // namespace
}  // namespace drover::agent
