// Tests which servers autopilot promotes and removes, given what the leader sees over time.
#include "engine/control/autopilot.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace drover::control {
namespace {

using namespace std::chrono_literals;

constexpr Duration heartbeat = 100ms;

SeenServer voter(std::uint64_t id) { return {id, true, true, false, {}, true, 0}; }
SeenServer learner(std::uint64_t id) { return {id, false, true, false, {}, true, 0}; }
SeenServer returned(std::uint64_t id) { return {id, false, true, true, {}, true, 0}; }
SeenServer stranger(SeenServer server) {
    server.known = false;
    return server;
}

// A leader that polls autopilot whenever it is due, and hears from every server not in `silent`.
struct Watch {
    explicit Watch(std::vector<SeenServer> all, AutopilotConfig config = {})
        : servers{std::move(all)}, autopilot{config, heartbeat, now} {}

    // Returns the first changes that autopilot requests within `time`.
    MemberChanges wait(Duration time) {
        const Instant end = now + time;
        while (now < end) {
            now = std::min(end, std::max(now + 1ms, autopilot.next_poll()));
            for (SeenServer& server : servers) {
                if (!silent.contains(server.raft_id)) server.heard = now - 50ms;
            }
            MemberChanges changes = autopilot.poll(now, servers);
            if (!(changes == MemberChanges{})) return changes;
        }
        return {};
    }

    Instant now{};
    std::vector<SeenServer> servers;
    Autopilot autopilot;
    std::set<std::uint64_t> silent;
};

using Ids = std::vector<std::uint64_t>;

TEST(Autopilot, removes_the_dead_in_order_and_never_too_many) {
    struct Case {
        const char* why;
        std::vector<SeenServer> servers;
        std::set<std::uint64_t> silent;
        Ids removed;
        std::uint32_t min_quorum = 0;
    };
    const Case cases[] = {
        {"one of three", {voter(1), voter(2), voter(3)}, {3}, {3}},
        {"two of five", {voter(1), voter(2), voter(3), voter(4), voter(5)}, {2, 4}, {2, 4}},
        {"without a majority nobody goes", {voter(1), voter(2), voter(3)}, {2, 3}, {}},
        {"one of two is half of them", {voter(1), voter(2)}, {2}, {}},
        {"so many must stay", {voter(1), voter(2), voter(3)}, {3}, {}, 3},
        {"so many still stay", {voter(1), voter(2), voter(3), voter(4), voter(5)}, {2, 4}, {2}, 4},
        {"who has no vote goes first, who is not known before all",
         {voter(1), voter(2), voter(3), voter(4), voter(5), stranger(voter(6)), learner(7),
          stranger(learner(8))},
         {2, 6, 7, 8},
         {8, 6, 7, 2}},
        {"a lone leader's learner needs no majority", {voter(1), learner(2)}, {2}, {2}},
    };
    for (const Case& one : cases) {
        AutopilotConfig config;
        config.min_quorum = one.min_quorum;
        Watch watch{one.servers, config};
        for (SeenServer& server : watch.servers) {
            if (one.silent.contains(server.raft_id)) server.in_step = false;
        }
        watch.silent = one.silent;
        EXPECT_EQ(watch.wait(10min).remove, one.removed) << one.why;
    }
}

TEST(Autopilot, a_restart_or_a_reboot_removes_nobody) {
    Watch watch{{voter(1), voter(2), voter(3)}};
    for (int time = 0; time < 5; ++time) {
        watch.silent = {3};
        EXPECT_EQ(watch.wait(55s), MemberChanges{});
        watch.silent = {};
        EXPECT_EQ(watch.wait(1s), MemberChanges{});
    }
    watch.silent = {3};
    EXPECT_EQ(watch.wait(62s).remove, Ids{3});
}

TEST(Autopilot, a_suspended_leader_removes_no_server) {
    Watch watch{{voter(1), voter(2), voter(3)}};
    ASSERT_EQ(watch.wait(5s), MemberChanges{});
    watch.now += 1h;
    EXPECT_EQ(watch.autopilot.poll(watch.now, watch.servers), MemberChanges{});
    EXPECT_EQ(watch.wait(2min), MemberChanges{});
}

TEST(Autopilot, removes_no_server_if_cleanup_is_disabled) {
    AutopilotConfig config;
    config.cleanup_dead_servers = false;
    Watch watch{{voter(1), voter(2), voter(3)}, config};
    watch.silent = {3};
    EXPECT_EQ(watch.wait(10min), MemberChanges{});
}

TEST(Autopilot, a_newcomer_votes_as_soon_as_it_has_caught_up) {
    Watch watch{{voter(1), voter(2), voter(3), learner(4)}};
    watch.servers[3].lacks = 10'000;
    EXPECT_EQ(watch.wait(30s), MemberChanges{});
    watch.servers[3].lacks = 250;
    EXPECT_EQ(watch.wait(150ms).promote, Ids{4});
}

TEST(Autopilot, the_second_of_two_servers_votes_once_it_has_stayed_for_a_moment) {
    Watch stays{{voter(1), learner(2)}};
    EXPECT_EQ(stays.wait(1900ms), MemberChanges{});
    EXPECT_EQ(stays.wait(500ms).promote, Ids{2});

    Watch stops{{voter(1), learner(2)}};
    EXPECT_EQ(stops.wait(1s), MemberChanges{});
    stops.silent = {2};
    EXPECT_EQ(stops.wait(30s), MemberChanges{});

    Watch three{{voter(1), learner(2), learner(3)}};
    EXPECT_EQ(three.wait(150ms).promote, (Ids{2, 3}));
}

TEST(Autopilot, a_rejoining_server_votes_once_it_is_stable) {
    Watch watch{{voter(1), voter(2), returned(3)}};
    EXPECT_EQ(watch.wait(9s), MemberChanges{});
    watch.silent = {3};
    EXPECT_EQ(watch.wait(2s), MemberChanges{});
    watch.silent = {};
    EXPECT_EQ(watch.wait(9s), MemberChanges{}) << "it counts anew";
    EXPECT_EQ(watch.wait(3s).promote, Ids{3});
}

TEST(Autopilot, promotes_before_it_removes) {
    Watch watch{{voter(1), voter(2), voter(3), voter(4), learner(5)}};
    watch.servers[4].lacks = 10'000;
    watch.silent = {4};
    ASSERT_EQ(watch.wait(59s), MemberChanges{});
    watch.servers[4].lacks = 0;
    watch.now += 1s;
    EXPECT_EQ(watch.wait(1s), (MemberChanges{{5}, {}}));
    watch.servers[4].voter = true;
    EXPECT_EQ(watch.wait(3s), (MemberChanges{{}, {4}}));
}

}  // namespace
}  // namespace drover::control
