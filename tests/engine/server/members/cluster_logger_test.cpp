// Tests the log messages that a server writes as its view of the cluster changes.
#include "engine/server/members/cluster_logger.hpp"

#include <gtest/gtest.h>

#include <functional>

namespace drover::server {
namespace {

using namespace std::chrono_literals;

constexpr Duration election_timeout = 1s;

std::string title(std::uint64_t number) {
    const std::string text = std::to_string(number);
    return "s" + text + " (10.0.0." + text + ":4647)";
}

// Server 1's view of a group of `voters` servers, all of which it has just heard from.
struct ServerView {
    explicit ServerView(std::uint64_t voters = 3) {
        sight.self = raft::RaftId{1};
        sight.settled = true;
        sight.term = raft::Term{7};
        for (std::uint64_t id = 1; id <= voters; ++id) put(id, MemberStatus::voter);
    }
    void put(std::uint64_t id, MemberStatus standing) {
        sight.servers[raft::RaftId{id}] = {title(id), standing, now};
    }
    void drop(std::uint64_t id) { sight.servers.erase(raft::RaftId{id}); }
    void led_by(std::uint64_t id, std::uint64_t term) {
        sight.leader = raft::RaftId{id};
        sight.term = raft::Term{term};
    }
    void led_by_nobody() { sight.leader.reset(); }
    void hear(std::uint64_t id) { sight.servers.at(raft::RaftId{id}).heard = now; }

    std::vector<std::string> poll() {
        std::vector<std::string> lines;
        for (const Report& line : logger.poll(now, sight)) lines.push_back(line.text);
        return lines;
    }
    // Polls every 100 ms for `time`, and returns the messages.
    std::vector<std::string> wait(Duration time) {
        std::vector<std::string> lines;
        for (const Instant end = now + time; now < end; now += 100ms) {
            for (std::string& line : poll()) lines.push_back(std::move(line));
        }
        return lines;
    }

    Instant now{1h};
    GroupStatus sight;
    ClusterLogger logger{now, election_timeout};
};

using Lines = std::vector<std::string>;

TEST(ClusterLogger, a_healthy_election_is_two_lines) {
    ServerView server;
    server.led_by(2, 7);
    EXPECT_EQ(server.poll(), Lines{"s2 (10.0.0.2:4647) leads the cluster now, in term 7"});
    EXPECT_EQ(server.wait(1500ms), Lines{});
    server.led_by_nobody();
    EXPECT_EQ(server.wait(300ms),
              Lines{"the leader s2 (10.0.0.2:4647) was lost, last heard 1.5 s ago; there is "
                    "no leader until the others elect one"});
    server.sight.term = raft::Term{8};  // an election starts
    EXPECT_EQ(server.wait(100ms), Lines{});
    server.led_by(1, 8);
    EXPECT_EQ(server.poll(), Lines{"this server leads the cluster now: term 8, 3 voters"});
    EXPECT_EQ(server.wait(10min), Lines{});
}

TEST(ClusterLogger, leadership_that_is_handed_over_is_one_line) {
    ServerView server;
    server.led_by(2, 7);
    server.poll();
    server.hear(2);
    server.led_by_nobody();
    EXPECT_EQ(server.wait(200ms), Lines{});
    server.led_by(3, 8);
    EXPECT_EQ(server.wait(1min), Lines{"s3 (10.0.0.3:4647) leads the cluster now, in term 8"});
}

TEST(ClusterLogger, a_leader_without_a_quorum_names_the_missing_servers) {
    ServerView server;
    server.led_by(1, 7);
    server.poll();
    server.now += 20s;
    server.hear(2);
    server.now += 1500ms;
    server.led_by_nobody();
    EXPECT_EQ(server.wait(30s),
              Lines{"this server no longer leads the cluster: of 3 voters 2 are needed, and 1 is "
                    "in reach. Not "
                    "heard: s2 (10.0.0.2:4647) for 1.5 s, s3 (10.0.0.3:4647) for 21 s. Start them, "
                    "or check that these addresses can be reached from here"});
    server.led_by(1, 9);
    EXPECT_EQ(server.wait(1min), Lines{"a majority is back after 30 s: this server leads the "
                                       "cluster now: term 9, 3 voters"});
}

TEST(ClusterLogger, a_follower_without_a_leader_names_the_silent_servers) {
    ServerView server{5};
    server.led_by(2, 7);
    server.poll();
    server.now += 2s;
    server.led_by_nobody();
    ASSERT_EQ(server.wait(1s).size(), 1U);
    server.hear(4);
    EXPECT_EQ(
        server.wait(1h),
        Lines{"the cluster has had no leader for 5.0 s: of 5 voters 3 are needed, and 2 are in "
              "reach. Not heard since then: s2 (10.0.0.2:4647), s3 (10.0.0.3:4647), s5 "
              "(10.0.0.5:4647). Start them, or check that these addresses can be reached "
              "from here"});
}

TEST(ClusterLogger, a_server_that_never_finds_a_leader_says_so) {
    ServerView server;
    for (auto& [id, other] : server.sight.servers) other.heard = {};
    const Lines lines = server.wait(1h);
    ASSERT_EQ(lines.size(), 1U);
    EXPECT_TRUE(lines[0].contains("2 are needed, and 1 is in reach")) << lines[0];
}

TEST(ClusterLogger, each_membership_change_is_logged_once) {
    struct Case {
        std::function<void(ServerView&)> happens;
        Lines said;
    };
    const Case cases[] = {
        {[](ServerView& one) { one.put(4, MemberStatus::comes); }, {}},
        {[](ServerView& one) { one.put(4, MemberStatus::learner); },
         {"s4 (10.0.0.4:4647) was added to the cluster; it votes once it has caught up"}},
        {[](ServerView& one) { one.put(4, MemberStatus::voter); },
         {"s4 (10.0.0.4:4647) votes now; 4 voters, and a majority is 3"}},
        {[](ServerView& one) { one.put(4, MemberStatus::dead); },
         {"s4 (10.0.0.4:4647) has not answered for a long time, is considered dead and was "
          "removed; 3 voters, "
          "and a majority is 2. Start it, and it is taken in again; if it is gone for good, "
          "start another one in its place"}},
        {[](ServerView& one) { one.put(4, MemberStatus::comes); }, {}},
        {[](ServerView& one) { one.put(4, MemberStatus::learner); },
         {"s4 (10.0.0.4:4647) came back; it votes once it has been healthy for a while"}},
        {[](ServerView& one) { one.put(4, MemberStatus::left); },
         {"s4 (10.0.0.4:4647) left the cluster; 3 voters, and a majority is 2"}},
        {[](ServerView& one) { one.drop(4); },
         {"s4 (10.0.0.4:4647) was forgotten: it does not come back by itself"}},
        {[](ServerView& one) { one.drop(3); },
         {"s3 (10.0.0.3:4647) was removed from the cluster for good; 2 voters, and a majority "
          "is 2"}},
        {[](ServerView& one) { one.put(1, MemberStatus::learner); },
         {"this server no longer has a vote; 1 voter, and a majority is 1"}},
        {[](ServerView& one) { one.put(1, MemberStatus::voter); },
         {"this server votes now; 2 voters, and a majority is 2"}},
    };
    ServerView server;
    server.led_by(2, 7);
    server.poll();
    for (const Case& one : cases) {
        one.happens(server);
        EXPECT_EQ(server.wait(5s), one.said);
    }
}

TEST(ClusterLogger, a_rejoined_server_logs_its_return) {
    ServerView server;
    server.led_by(2, 7);
    server.poll();
    server.sight.outside = true;
    server.led_by_nobody();
    EXPECT_EQ(server.wait(1h), Lines{});
    server.sight.outside = false;
    server.put(1, MemberStatus::learner);
    server.led_by(2, 7);
    EXPECT_EQ(server.wait(1h),
              (Lines{"s2 (10.0.0.2:4647) leads the cluster now, in term 7",
                     "this server is back in the cluster; it votes once it has been healthy for a "
                     "while"}));
}

}  // namespace
}  // namespace drover::server
