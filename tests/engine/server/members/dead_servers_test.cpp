// Tests when dead servers are removed, how they rejoin, and what the other servers log.
#include <gtest/gtest.h>

#include "engine/state/features.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

std::size_t voters(Cluster& cluster) {
    const auto leader = cluster.leader();
    return leader ? cluster.server(*leader).raft().conf().voters.size() : 0;
}

bool says(Cluster& cluster, std::size_t server, const std::string& text) {
    return cluster.last_report(server).contains(text);
}

TEST(DeadServers, a_smaller_group_survives_what_the_larger_could_not) {
    Cluster cluster{{.servers = 5}};
    const std::size_t leader = cluster.elect();
    const std::size_t first = (leader + 1) % 5, second = (leader + 2) % 5;
    cluster.crash(first);
    cluster.crash(second);
    cluster.run_for(50s);
    EXPECT_EQ(voters(cluster), 5U) << "a reboot removes nobody";
    ASSERT_TRUE(cluster.run_until([&] { return voters(cluster) == 3; }, 20s));
    cluster.run_for(1s);
    EXPECT_TRUE(says(cluster, leader, "is considered dead")) << cluster.last_report(leader);
    cluster.crash(leader);
    cluster.elect();
    const std::size_t next = *cluster.leader();
    ASSERT_EQ(failure_of(cluster.call(next, register_node(1))), std::nullopt);
    for (const std::size_t server : {first, second, leader}) cluster.restart(server);
    EXPECT_TRUE(cluster.run_until([&] { return voters(cluster) == 5; }, 60s));
    cluster.run_for(2s);
    EXPECT_TRUE(cluster.digests_equal());
}

// A server that has failed before must wait for the stabilization time.
TEST(DeadServers, a_rejoining_server_votes_after_the_stabilization_time) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t dead = (leader + 1) % 3;
    cluster.crash(dead);
    ASSERT_TRUE(cluster.run_until([&] { return voters(cluster) == 2; }, 70s));
    cluster.restart(dead);
    cluster.run_for(9s);
    EXPECT_EQ(voters(cluster), 2U);
    EXPECT_TRUE(says(cluster, leader, "came back")) << cluster.last_report(leader);
    EXPECT_TRUE(cluster.run_until([&] { return voters(cluster) == 3; }, 10s));
    EXPECT_TRUE(cluster.run_until([&] { return says(cluster, dead, "votes now"); }, 1s))
        << cluster.last_report(dead);
}

TEST(DeadServers, are_not_removed_below_the_level_that_allows_rejoining) {
    Cluster cluster{{.servers = 3, .configure = [](Config& config) {
                         config.supported_level = state::returns_level - 1;
                     }}};
    const std::size_t leader = cluster.elect();
    cluster.crash((leader + 1) % 3);
    cluster.run_for(10min);
    EXPECT_EQ(voters(cluster), 3U);
}

TEST(DeadServers, without_a_quorum_none_is_removed_and_the_missing_are_logged) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t first = (leader + 1) % 3, second = (leader + 2) % 3;
    cluster.crash(first);
    cluster.crash(second);
    cluster.run_for(10min);
    for (const std::size_t server : {first, second}) {
        EXPECT_TRUE(says(cluster, leader, "server-" + std::to_string(server + 1) + " (10.0.0."))
            << cluster.last_report(leader);
    }
    cluster.restart(first);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.leader().has_value(); }, 10s));
    EXPECT_EQ(voters(cluster), 3U);
    EXPECT_TRUE(says(cluster, leader, "a majority is back")) << cluster.last_report(leader);
}

}  // namespace
}  // namespace drover::server
