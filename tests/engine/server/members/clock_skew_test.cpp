// Tests that servers report a peer whose clock is ahead, and do not mistake a slow link for skew.
#include <gtest/gtest.h>

#include "engine/server/wire.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

double skew_gauge(Cluster& cluster, std::size_t server) {
    schema::Request request;
    request.mutable_query()->mutable_gauges();
    const schema::Response response = cluster.call(server, stale(request));
    for (const auto& gauge : response.gauges().gauges()) {
        if (gauge.key() == "nomad.clock_skew") return gauge.value();
    }
    return -1;
}

TEST(ClockSkew, is_reported_by_the_server_that_is_behind_until_it_ends) {
    for (const bool leader_is_ahead : {true, false}) {
        Cluster cluster;
        const std::size_t leader = cluster.elect();
        const std::size_t ahead = leader_is_ahead ? leader : cluster.follower();
        const std::size_t behind = leader_is_ahead ? cluster.follower() : leader;
        cluster.run_for(5s);
        cluster.set_skew(ahead, 24h);
        cluster.run_for(3s);
        EXPECT_TRUE(cluster.last_report(behind).contains("is 24h0m0s ahead"))
            << cluster.last_report(behind);
        EXPECT_EQ(skew_gauge(cluster, behind), 86'400);
        EXPECT_EQ(skew_gauge(cluster, ahead), 0);
        cluster.set_skew(ahead, 0s);
        cluster.run_for(12s);
        EXPECT_TRUE(cluster.last_report(behind).contains("no longer ahead"));
        EXPECT_EQ(skew_gauge(cluster, behind), 0);
    }
}

TEST(ClockSkew, is_not_seen_in_messages_that_come_late) {
    Cluster cluster;
    (void)cluster.elect();
    cluster.remember_messages();
    cluster.run_for(10s);
    cluster.repeat_messages();
    cluster.set_round_trip(8s);
    cluster.run_for(6s);
    for (std::size_t server = 0; server < 3; ++server) EXPECT_EQ(skew_gauge(cluster, server), 0);
}

TEST(ClockSkew, the_time_of_a_message_survives_encoding) {
    const raft::Message sent{raft::RaftId{1}, raft::RaftId{2}, raft::Term{3}, raft::MsgHeartbeat{},
                             1'700'000'000'000'000'000};
    const auto received = decode_peer_message(encode_peer_message(sent));
    ASSERT_TRUE(received);
    EXPECT_EQ(std::get<raft::Message>(*received).sent_at_ns, sent.sent_at_ns);
}

}  // namespace
}  // namespace drover::server
