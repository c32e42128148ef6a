// Unit tests for a server's own membership status and for its registration.
#include "engine/server/members/own_membership.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "engine/server/members/registration.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/seen_group.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;
using raft::Index;
using raft::RaftId;

TEST(OwnMembership, a_removal_notice_counts_only_if_newer_than_the_local_log) {
    using NoticeResult = OwnMembership::NoticeResult;
    struct Row {
        const char* why;
        NoMember message;
        OwnMembership::OwnLog own;
        NoticeResult expected;
    };
    const Row rows[]{
        {"a member that missed its removal",
         {Index{9}, false},
         {Index{8}, true, true},
         NoticeResult::taken_out},
        {"it was added since", {Index{8}, false}, {Index{8}, true, true}, NoticeResult::none},
        {"still on its way in", {Index{9}, true}, {Index{8}, false, true}, NoticeResult::none},
        {"on its way in, and then forgotten",
         {Index{9}, false},
         {Index{8}, false, true},
         NoticeResult::taken_out},
        {"nobody ever knew it", {Index{9}, false}, {Index{8}, false, false}, NoticeResult::none},
    };
    for (const Row& row : rows) {
        OwnMembership belonging;
        EXPECT_EQ(belonging.hear(row.message, row.own), row.expected) << row.why;
        EXPECT_FALSE(belonging.outside()) << row.why;
    }
}

TEST(OwnMembership, a_removed_server_asks_to_rejoin_until_it_is_pruned) {
    OwnMembership belonging;
    belonging.take_out(true, "by a test");
    EXPECT_TRUE(belonging.wants_to_return());
    EXPECT_EQ(belonging.hear({Index{7}, false}, {Index{8}, false, true}),
              OwnMembership::NoticeResult::none);
    EXPECT_TRUE(belonging.wants_to_return()) << "what is older than the own log says nothing";
    EXPECT_EQ(belonging.hear({Index{8}, false}, {Index{8}, false, true}),
              OwnMembership::NoticeResult::known);
    EXPECT_FALSE(belonging.wants_to_return());
    EXPECT_EQ(belonging.hear({Index{9}, true}, {Index{8}, false, true}),
              OwnMembership::NoticeResult::known);
    EXPECT_FALSE(belonging.wants_to_return()) << "who was removed for good does not come back";
    belonging.take_in();
    EXPECT_FALSE(belonging.outside());
}

TEST(OwnMembership, a_member_that_lags_behind_the_admission_does_not_end_the_rejoin) {
    using NoticeResult = OwnMembership::NoticeResult;
    OwnMembership membership;
    ASSERT_EQ(membership.hear({Index{30}, true}, {Index{5}, true, false}), NoticeResult::taken_out);
    membership.take_out(true, "by a test");
    EXPECT_EQ(membership.hear({Index{10}, false}, {Index{5}, false, false}), NoticeResult::none);
    EXPECT_TRUE(membership.wants_to_return());
    EXPECT_EQ(membership.hear({Index{31}, false}, {Index{5}, false, false}), NoticeResult::known);
    EXPECT_FALSE(membership.wants_to_return());
}

TEST(OwnMembership, a_leaving_server_stays_out_unless_the_leave_was_rejected) {
    OwnMembership belonging;
    belonging.want_to_leave(Ticket{5});
    EXPECT_FALSE(belonging.stay(Ticket{6}));
    belonging.take_out(true, "by a test");
    EXPECT_FALSE(belonging.wants_to_return());
    EXPECT_TRUE(belonging.stay(Ticket{5}));
    EXPECT_TRUE(belonging.wants_to_return());
}

TEST(OwnMembership, the_reason_and_remedy_are_logged_once) {
    struct Row {
        bool leaves;
        bool may_return;
        const char* says;
    };
    for (const Row& row : {Row{true, true, "it comes back when it starts"},
                           Row{false, true, "it asks to be taken in again"},
                           Row{false, false, "empty its data directory first"}}) {
        OwnMembership belonging;
        if (row.leaves) belonging.want_to_leave(Ticket{5});
        belonging.take_out(row.may_return, "by the entry at index 7");
        const auto line = belonging.take_log_line();
        ASSERT_TRUE(line);
        EXPECT_TRUE(line->text.contains(row.says)) << line->text;
        EXPECT_TRUE(line->text.contains("by the entry at index 7")) << line->text;
        EXPECT_FALSE(belonging.take_log_line());
    }
}

using Need = Registration::Need;

TEST(Registration, a_server_registers_once_there_is_a_leader_and_again_when_its_row_is_wrong) {
    SeenGroup seen{{RaftId{1}}};
    const OwnMembership belonging;
    schema::ServerInfo self = server_info(1);
    Registration registration{Instant{}};
    EXPECT_EQ(registration.due(Instant{}, seen.group(), belonging, self), Need::nothing);
    EXPECT_EQ(registration.next_deadline(seen.group(), belonging, self), Instant{1s});
    seen.lead();
    registration.hurry(Instant{});
    EXPECT_EQ(registration.due(Instant{}, seen.group(), belonging, self), Need::registration);
    registration.begin();
    EXPECT_EQ(registration.due(Instant{5s}, seen.group(), belonging, self), Need::nothing);
    registration.end(Instant{5s});
    EXPECT_EQ(registration.due(Instant{5s}, seen.group(), belonging, self), Need::nothing);
    EXPECT_EQ(registration.due(Instant{6s}, seen.group(), belonging, self), Need::registration);

    seen.add_row(1);
    EXPECT_TRUE(registration.is_known(seen.group(), self));
    EXPECT_EQ(registration.next_deadline(seen.group(), belonging, self), std::nullopt);
    EXPECT_EQ(registration.due(Instant{6s}, seen.group(), belonging, self), Need::nothing);
    self.set_address("10.0.0.99:4647");
    registration.metadata_changed(Instant{6s});
    EXPECT_EQ(registration.due(Instant{6s}, seen.group(), belonging, self), Need::registration);
}

TEST(Registration, a_server_that_moves_tells_the_others) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const std::size_t moves = cluster.follower();
    cluster.run_for(5s);
    Server server = cluster.server(moves);
    auto self = std::make_shared<schema::ServerInfo>(*server.view().server(moves + 1));
    self->set_address("10.0.0.99:4647");
    std::vector<Effect> effects;
    server.step(server.raft().now(), WallTime{}, {SelfChanged{self}}, effects);
    const bool announced = std::ranges::any_of(effects, [&](const Effect& effect) {
        const auto* const sent = std::get_if<SendMessage>(&effect);
        const auto* const request =
            sent == nullptr ? nullptr : std::get_if<ForwardedRequest>(&sent->message);
        return request != nullptr && sent->to == RaftId{leader + 1} &&
               request->request->register_server().server().address() == self->address();
    });
    EXPECT_TRUE(announced);
}

TEST(Registration, a_removed_or_stranded_server_asks_each_server_in_turn) {
    SeenGroup seen{{RaftId{2}, RaftId{3}}, {RaftId{1}}};
    for (const std::uint64_t id : {1U, 2U, 3U}) seen.add_row(id);
    const schema::ServerInfo self = server_info(1);
    OwnMembership belonging;
    Registration registration{Instant{}};
    EXPECT_EQ(registration.due(Instant{}, seen.group(), belonging, self), Need::question)
        << "without a vote and a leader it may have been removed";
    seen.outside = true;
    belonging.take_out(true, "by a test");
    EXPECT_EQ(registration.due(Instant{}, seen.group(), belonging, self), Need::nothing);
    EXPECT_EQ(registration.due(Instant{1s}, seen.group(), belonging, self), Need::question);
    for (const std::uint64_t id : {2U, 3U, 2U}) {
        EXPECT_EQ(registration.next_server_to_ask(seen.group()), RaftId{id});
    }
    belonging.take_out(false, "by a test");
    EXPECT_EQ(registration.due(Instant{9s}, seen.group(), belonging, self), Need::nothing);
}

}  // namespace
}  // namespace drover::server
