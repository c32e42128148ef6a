// Tests servers that leave gracefully or by force-leave, also when the leader dies midway, and
// which of them may rejoin.
#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "engine/raft/message.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/features.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

schema::Request leave(std::size_t server) {
    schema::Request request = remove_by_id(server);
    request.mutable_remove_peer()->set_departure(schema::LEFT);
    return request;
}

schema::Request force_leave(const std::string& name, bool prune = false) {
    schema::Request request;
    request.mutable_remove_peer()->set_name(name);
    if (!prune) request.mutable_remove_peer()->set_departure(schema::LEFT);
    return request;
}

std::string numbered_server(std::size_t server) { return "server-" + std::to_string(server + 1); }

bool votes(Cluster& cluster, std::size_t server) {
    const auto leader = cluster.leader();
    return leader && cluster.server(*leader).raft().conf().votes(raft::RaftId{server + 1});
}

schema::Departure departure_of(Cluster& cluster, std::size_t server) {
    const auto row = cluster.server(*cluster.leader()).view().server(server + 1);
    return row ? row->departure() : schema::STAYS;
}

std::optional<Errc> write(Cluster& cluster, std::size_t server, const std::string& job) {
    return failure_of(cluster.call(server, register_job(service_job(job, 0))));
}

TEST(Leaving, one_of_two_goes_and_the_other_still_leads_and_writes) {
    for (const bool leader_goes : {false, true}) {
        Cluster cluster{{.servers = 2}};
        const std::size_t leader = cluster.elect();
        const std::size_t goes = leader_goes ? leader : 1 - leader;
        const auto response = cluster.call(goes, leave(goes));
        ASSERT_EQ(failure_of(response), std::nullopt) << response.failure().message();
        EXPECT_TRUE(cluster.last_report(goes).contains("comes back when it starts"))
            << cluster.last_report(goes);
        cluster.crash(goes);
        EXPECT_EQ(write(cluster, 1 - goes, "alone"), std::nullopt);
        EXPECT_FALSE(votes(cluster, goes));
        EXPECT_EQ(departure_of(cluster, goes), schema::LEFT);
    }
}

TEST(Leaving, a_server_that_left_stays_out_until_it_restarts) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t goes = (leader + 1) % 3;
    ASSERT_EQ(failure_of(cluster.call(goes, leave(goes))), std::nullopt);
    cluster.run_for(30s);
    EXPECT_EQ(cluster.role_of(goes), "removed");
    EXPECT_FALSE(cluster.server(goes).wants_to_return());
    cluster.crash(goes);
    ASSERT_EQ(write(cluster, leader, "meanwhile"), std::nullopt);
    cluster.restart(goes);
    EXPECT_TRUE(cluster.run_until([&] { return votes(cluster, goes); }, 20s));
    EXPECT_EQ(departure_of(cluster, goes), schema::STAYS);
    cluster.run_for(3s);
    EXPECT_TRUE(cluster.digests_equal());
    EXPECT_EQ(write(cluster, goes, "back"), std::nullopt);
}

// The server's own log may not show the removal, because it may have stopped before receiving it.
TEST(Leaving, a_server_that_left_also_rejoins_from_a_snapshot) {
    Cluster cluster{{.servers = 3, .configure = snapshot_every(10, 1)}};
    const std::size_t leader = cluster.elect();
    const std::size_t goes = (leader + 1) % 3;
    ASSERT_EQ(failure_of(cluster.call(goes, leave(goes))), std::nullopt);
    cluster.crash(goes);
    for (int i = 0; i < 40; ++i) {
        ASSERT_EQ(write(cluster, leader, "job-" + std::to_string(i)), std::nullopt);
    }
    cluster.restart(goes);
    EXPECT_TRUE(cluster.run_until([&] { return votes(cluster, goes); }, 20s));
    ASSERT_EQ(failure_of(cluster.call(goes, leave(goes))), std::nullopt);
    cluster.crash(goes);
    cluster.restart(goes);
    EXPECT_TRUE(cluster.run_until([&] { return votes(cluster, goes); }, 20s));
}

TEST(Leaving, below_its_level_a_server_stays_and_says_what_to_do) {
    Cluster cluster{{.servers = 3, .configure = [](Config& config) {
                         config.supported_level = state::returns_level - 1;
                     }}};
    const std::size_t leader = cluster.elect();
    const std::size_t goes = (leader + 1) % 3;
    // A leader of an earlier release would treat the request as a permanent removal.
    bool passed_on = false;
    cluster.filter([&](std::size_t, const PeerMessage& message) {
        const auto* const forwarded = std::get_if<ForwardedRequest>(&message);
        passed_on |= forwarded != nullptr && forwarded->request->has_remove_peer();
        return true;
    });
    const auto response = cluster.call(goes, leave(goes));
    EXPECT_EQ(failure_of(response), Errc::unsupported);
    EXPECT_FALSE(passed_on);
    for (const char* says : {"stays a member", "operator upgrade finalize"}) {
        EXPECT_TRUE(cluster.last_report(goes).contains(says)) << cluster.last_report(goes);
    }
    cluster.run_for(5s);
    EXPECT_TRUE(votes(cluster, goes));
    EXPECT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(goes)))),
              Errc::unsupported);
}

TEST(Leaving, from_a_new_cluster_waits_until_its_level_is_agreed) {
    Cluster cluster{{.servers = 2}};
    ASSERT_EQ(failure_of(cluster.call(0, leave(0))), std::nullopt);
    cluster.crash(0);
    EXPECT_EQ(write(cluster, 1, "without-it"), std::nullopt);
}

TEST(Leaving, the_only_voter_stays) {
    Cluster cluster{{.servers = 1}};
    cluster.elect();
    EXPECT_EQ(failure_of(cluster.call(0, leave(0))), Errc::conflict);
    EXPECT_TRUE(cluster.last_report(0).contains("only voter"));
    EXPECT_EQ(write(cluster, 0, "web"), std::nullopt);
}

bool changes_members(const PeerMessage& message) {
    const auto* raft = std::get_if<raft::Message>(&message);
    const auto* append = raft == nullptr ? nullptr : std::get_if<raft::MsgApp>(&raft->body);
    return append != nullptr &&
           std::any_of(append->entries.begin(), append->entries.end(), [](const auto& entry) {
               return entry.kind == raft::EntryKind::conf_change;
           });
}

// The leader dies between the entry that marks the server and the one that removes it.
TEST(Leaving, the_next_leader_finishes_an_interrupted_removal) {
    for (const bool alive : {false, true}) {
        Cluster cluster{{.servers = 5, .configure = [](Config& config) {
                             config.raft.max_message_bytes = 1;  // one entry per message
                         }}};
        const std::size_t leader = cluster.elect();
        const std::size_t goes = (leader + 1) % 5;
        cluster.crash(goes);
        cluster.filter([&](std::size_t, const PeerMessage& one) { return !changes_members(one); });
        (void)cluster.ask(leader, force_leave(numbered_server(goes)));
        ASSERT_TRUE(cluster.run_until([&] { return departure_of(cluster, goes) == schema::LEFT; }));
        ASSERT_TRUE(votes(cluster, goes));
        cluster.crash(leader);
        cluster.filter([](std::size_t, const PeerMessage&) { return true; });
        if (alive) cluster.restart(goes);
        cluster.elect();
        if (alive) {
            EXPECT_TRUE(cluster.run_until([&] {
                return votes(cluster, goes) && departure_of(cluster, goes) == schema::STAYS;
            }));
        } else {
            EXPECT_TRUE(cluster.run_until([&] { return !votes(cluster, goes); }, 10s));
            EXPECT_EQ(departure_of(cluster, goes), schema::LEFT);
        }
    }
}

TEST(ForceLeave, a_dead_server_goes_and_comes_back_when_it_lives) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t dead = (leader + 1) % 3;
    cluster.crash(dead);
    // A follower forwards the request, and repeating it changes nothing.
    for (int time = 0; time < 2; ++time) {
        const auto response =
            cluster.call((leader + 2) % 3, force_leave(numbered_server(dead) + ".global"));
        EXPECT_EQ(failure_of(response), std::nullopt) << response.failure().message();
    }
    EXPECT_FALSE(votes(cluster, dead));
    EXPECT_EQ(departure_of(cluster, dead), schema::LEFT);
    cluster.restart(dead);
    EXPECT_TRUE(cluster.run_until([&] { return votes(cluster, dead); }, 20s));
}

TEST(ForceLeave, a_server_that_lives_comes_back_by_itself) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t lives = (leader + 1) % 3;
    ASSERT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(lives)))), std::nullopt);
    EXPECT_FALSE(cluster.run_until([&] { return votes(cluster, lives); }, 4s));
    EXPECT_TRUE(cluster.run_until([&] { return votes(cluster, lives); }, 5s));
}

TEST(ForceLeave, a_pruned_server_is_forgotten_and_stays_out) {
    for (const bool left_before : {false, true}) {
        Cluster cluster;
        const std::size_t leader = cluster.elect();
        const std::size_t dead = (leader + 1) % 3;
        cluster.crash(dead);
        if (left_before) {
            ASSERT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(dead)))),
                      std::nullopt);
        }
        const auto response = cluster.call(leader, force_leave(numbered_server(dead), true));
        ASSERT_EQ(failure_of(response), std::nullopt) << response.failure().message();
        EXPECT_EQ(cluster.server(leader).view().server(dead + 1), nullptr);
        cluster.restart(dead);
        EXPECT_TRUE(cluster.run_until([&] { return cluster.role_of(dead) == "removed"; }));
        cluster.run_for(30s);
        EXPECT_EQ(cluster.role_of(dead), "removed");
        EXPECT_FALSE(votes(cluster, dead));
        EXPECT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(dead)))),
                  Errc::not_found);
    }
}

// The server has seen its new row, or its addition as a non-voter, and then hears from no leader.
TEST(ForceLeave, a_server_pruned_while_rejoining_learns_of_it) {
    for (const bool learns : {false, true}) {
        Cluster cluster{{.servers = 3, .configure = [](Config& config) {
                             config.raft.max_message_bytes = 1;  // one entry per message
                         }}};
        const std::size_t leader = cluster.elect();
        const std::size_t dead = (leader + 1) % 3;
        const raft::RaftId id{dead + 1};
        cluster.crash(dead);
        ASSERT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(dead)))),
                  std::nullopt);
        // The next three entries add the server's row, its membership and its vote.
        const std::uint64_t last = cluster.server(leader).view().applied_index() + (learns ? 2 : 1);
        bool is_tried = learns;
        cluster.filter([&](std::size_t, const PeerMessage& one) {
            if (!changes_members(one)) return true;
            const auto& message = std::get<raft::Message>(one);
            const auto& sent = std::get<raft::MsgApp>(message.body).entries.front();
            if (message.to != id || sent.index.value() <= last) return true;
            // Let the first append through: it is rejected, which makes the leader send the missing
            // entries.
            return !std::exchange(is_tried, true);
        });
        cluster.restart(dead);
        const auto is_on_its_way = [&] {
            const auto& server = cluster.server(dead);
            const auto row = server.view().server(id.value());
            return server.raft().last_index().value() == last && row &&
                   row->departure() == schema::STAYS && server.raft().conf().contains(id) == learns;
        };
        ASSERT_TRUE(cluster.run_until(is_on_its_way, 20s));
        cluster.crash(dead);
        ASSERT_EQ(failure_of(cluster.call(leader, force_leave(numbered_server(dead), true))),
                  std::nullopt);
        cluster.filter([](std::size_t, const PeerMessage&) { return true; });
        cluster.restart(dead);
        const auto is_told = [&] {
            return cluster.role_of(dead) == "removed" && !cluster.server(dead).wants_to_return();
        };
        EXPECT_TRUE(cluster.run_until(is_told, 20s));
    }
}

TEST(ForceLeave, a_running_server_cannot_be_pruned) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    auto request = force_leave(numbered_server((leader + 1) % 3), true);
    request.set_timeout_ns(std::chrono::nanoseconds{5s}.count());
    const auto response = cluster.call(leader, request);
    EXPECT_EQ(failure_of(response), Errc::conflict);
    EXPECT_TRUE(response.failure().message().contains("still runs"));
    EXPECT_TRUE(votes(cluster, (leader + 1) % 3));
}

}  // namespace
}  // namespace drover::server
