// Tests decisions based on a server's view of its group: which server a removal names, which
// membership changes are due, and how far the feature level may rise.
#include "engine/server/members/group.hpp"

#include <gtest/gtest.h>

#include "engine/server/members/feature_level.hpp"
#include "engine/server/members/group_answers.hpp"
#include "engine/server/members/member_reconciler.hpp"
#include "engine/server/members/removal.hpp"
#include "tests/engine/server/seen_group.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;
using raft::RaftId;

TEST(Group, a_removed_server_has_no_leader) {
    SeenGroup seen{{RaftId{1}}};
    seen.add_row(1);
    seen.lead();
    EXPECT_EQ(seen.group().leader(), RaftId{1});
    EXPECT_EQ(leader_info(seen.group()).name(), "s1.global");
    EXPECT_EQ(raft_state(seen.group(), server_info(1)).role(), "leader");
    seen.outside = true;
    EXPECT_EQ(seen.group().leader(), std::nullopt);
    EXPECT_EQ(leader_info(seen.group()).raft_id(), 0U);
    EXPECT_EQ(raft_state(seen.group(), server_info(1)).role(), "removed");
}

TEST(KnownServers, detects_changes_and_formats_titles) {
    const auto one = [](std::uint64_t index) {
        schema::ServerInfo server = server_info(2);
        server.set_modify_index(index);
        return KnownServers::ById{{2, std::make_shared<const schema::ServerInfo>(server)}};
    };
    KnownServers known;
    EXPECT_TRUE(known.learn(one(5)));
    EXPECT_FALSE(known.learn(one(6)));
    EXPECT_EQ(known.title(RaftId{2}), "s2.global (10.0.0.2:4647)");
    EXPECT_EQ(known.title(RaftId{3}), "");
    EXPECT_FALSE(known.heard_within(RaftId{2}, Instant{1s}, 2s)) << "it was never heard";
    known.hear(RaftId{2}, Instant{1s});
    EXPECT_TRUE(known.heard_within(RaftId{2}, Instant{2s}, 2s));
    EXPECT_FALSE(known.heard_within(RaftId{2}, Instant{3s}, 2s));
}

schema::Request departure(const std::string& name, schema::Departure why) {
    schema::Request request;
    request.mutable_remove_peer()->set_name(name);
    request.mutable_remove_peer()->set_departure(why);
    return request;
}

TEST(Removal, a_shared_name_selects_the_silent_server) {
    SeenGroup seen{{RaftId{1}, RaftId{2}, RaftId{3}}};
    for (const std::uint64_t id : {1U, 2U}) seen.add_row(id);
    schema::ServerInfo successor = server_info(3);
    successor.set_name("s2.global");
    seen.add_row(successor);
    const auto decide = [&](const std::string& name) {
        return decide_removal(seen.group(), Instant{9s}, departure(name, schema::LEFT));
    };
    EXPECT_FALSE(decide("s2")) << "both are silent";
    seen.known.hear(RaftId{3}, Instant{9s});
    const auto silent = decide("s2");
    ASSERT_TRUE(silent);
    EXPECT_EQ(silent->id, RaftId{2});
    EXPECT_EQ(silent->way, Removal::Way::row_first);
    EXPECT_EQ(silent->departure, schema::LEFT);
    const auto nobody = decide("s7");
    ASSERT_FALSE(nobody);
    EXPECT_EQ(nobody.error().code, Errc::not_found);
}

TEST(Removal, a_leader_transfers_first_and_a_pruned_server_must_have_stopped) {
    SeenGroup seen{{RaftId{1}, RaftId{2}}};
    for (const std::uint64_t id : {1U, 2U}) seen.add_row(id);
    const auto way = [&](const std::string& name, schema::Departure why, Instant now) {
        return decide_removal(seen.group(), now, departure(name, why))->way;
    };
    EXPECT_EQ(way("s1", schema::LEFT, Instant{}), Removal::Way::hand_over);
    seen.known.hear(RaftId{2}, Instant{1s});
    EXPECT_EQ(way("s2", schema::LEFT, Instant{1s}), Removal::Way::row_first);
    EXPECT_EQ(way("s2", schema::STAYS, Instant{1s}), Removal::Way::wait);
    EXPECT_EQ(way("s2", schema::STAYS, Instant{3s}), Removal::Way::row_first);

    SeenGroup alone{{RaftId{1}}};
    for (const std::uint64_t id : {1U, 2U}) alone.add_row(id);
    alone.set_level(3);
    alone.mark(2, schema::LEFT);
    EXPECT_EQ(decide_removal(alone.group(), Instant{}, departure("s2", schema::LEFT))->way,
              Removal::Way::done);
    EXPECT_FALSE(decide_removal(alone.group(), Instant{}, departure("s1", schema::LEFT)));
}

TEST(Removal, a_peer_is_named_as_its_raft_protocol_knows_it) {
    SeenGroup seen{{RaftId{1}, RaftId{2}, RaftId{3}}};
    schema::ServerInfo old = server_info(2);
    old.set_raft_protocol(2);
    seen.add_row(old);
    seen.add_row(3);
    for (const std::uint64_t id : {2U, 3U}) {
        schema::Request by_id;
        by_id.mutable_remove_peer()->set_id(Uuid::from_raw(server_info(id).id())->text());
        schema::Request by_address;
        by_address.mutable_remove_peer()->set_address(server_info(id).address());
        const schema::Request& right = id == 2 ? by_address : by_id;
        const schema::Request& wrong = id == 2 ? by_id : by_address;
        const auto removal = decide_removal(seen.group(), Instant{}, right);
        ASSERT_TRUE(removal);
        EXPECT_EQ(removal->id, RaftId{id});
        EXPECT_EQ(removal->way, Removal::Way::configuration);
        EXPECT_FALSE(decide_removal(seen.group(), Instant{}, wrong));
    }
}

MemberReconciler steering() { return {{control::AutopilotConfig{}, 100ms, Instant{}}, Instant{}}; }

TEST(MemberReconciler, a_new_server_votes_at_once_only_with_raft_protocol_2) {
    using Kind = raft::ConfChangeKind;
    for (const std::uint32_t protocol : {2U, 3U}) {
        SeenGroup seen{{RaftId{1}}};
        schema::ServerInfo self = server_info(1);
        self.set_raft_protocol(protocol);
        seen.add_row(self);
        MemberReconciler members = steering();
        EXPECT_EQ(members.difference(Instant{}, seen.group()), std::nullopt);
        seen.add_row(2);
        EXPECT_EQ(members.difference(Instant{}, seen.group()), std::nullopt)
            << "nobody said that the table has changed";
        members.compare_again(Instant{});
        const MemberChange added{RaftId{2}, protocol == 2 ? Kind::add_voter : Kind::add_learner};
        EXPECT_EQ(members.difference(Instant{}, seen.group()), added);
        EXPECT_EQ(members.difference(Instant{500ms}, seen.group()), std::nullopt);
        EXPECT_EQ(members.difference(Instant{1s}, seen.group()), added) << "it was refused";
    }
}

TEST(MemberReconciler, a_member_marked_as_departed_is_removed) {
    SeenGroup seen{{RaftId{1}, RaftId{2}, RaftId{3}}};
    for (const std::uint64_t id : {1U, 2U, 3U}) seen.add_row(id);
    seen.set_level(3);
    seen.mark(2, schema::LEFT);
    EXPECT_EQ(steering().difference(Instant{}, seen.group()),
              (MemberChange{RaftId{2}, raft::ConfChangeKind::remove, schema::LEFT}));
}

TEST(MemberReconciler, dead_servers_are_removed_only_if_they_can_rejoin) {
    for (const std::uint32_t level : {2U, 3U}) {
        SeenGroup seen{{RaftId{1}}, {RaftId{2}}};
        for (const std::uint64_t id : {1U, 2U}) seen.add_row(id);
        seen.set_level(level);
        seen.lead();
        MemberReconciler members = steering();
        std::optional<MemberChange> change;
        for (Instant now{}; now < Instant{2min} && !change; now = members.next_deadline()) {
            (void)members.difference(now, seen.group());
            change = members.autopilot_change(now, seen.group());
        }
        const MemberChange removed{RaftId{2}, raft::ConfChangeKind::remove, schema::FAILED};
        EXPECT_EQ(change, level == 3 ? std::optional{removed} : std::nullopt);
    }
}

TEST(FeatureLevel, rises_to_the_common_level_once_all_servers_have_registered) {
    SeenGroup seen{{RaftId{1}, RaftId{2}}};
    seen.add_row(1);
    EXPECT_EQ(next_common_level(seen.group()), std::nullopt);
    EXPECT_FALSE(check_finalization(seen.group()));
    schema::ServerInfo old = server_info(2);
    old.set_level_max(2);
    seen.add_row(old);
    EXPECT_TRUE(check_finalization(seen.group()));
    EXPECT_EQ(next_common_level(seen.group()), 2U);
    seen.set_level(2);
    EXPECT_EQ(next_common_level(seen.group()), std::nullopt);
    EXPECT_FALSE(check_departure(seen.view)) << "marks need level 3";
    const schema::UpgradeStatus status = upgrade_status(seen.group());
    EXPECT_EQ(status.level(), 2U);
    EXPECT_EQ(status.next_level(), 3U);
    EXPECT_FALSE(status.ready());
}

}  // namespace
}  // namespace drover::server
