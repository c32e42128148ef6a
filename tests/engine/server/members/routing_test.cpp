// Tests how a server routes a request, given its view of the group.
#include "engine/server/members/routing.hpp"

#include <gtest/gtest.h>

#include "tests/engine/server/requests.hpp"
#include "tests/engine/server/seen_group.hpp"

namespace drover::server {
namespace {

using raft::RaftId;
using Way = Route::Way;

Pending pending(Origin origin, schema::Request request) {
    return {origin, std::make_shared<const schema::Request>(std::move(request))};
}

schema::Request write() { return register_job(service_job("web", 1)); }

schema::Request passed_on(schema::Request request) {
    request.set_forwarded(true);
    return request;
}

TEST(Routing, a_leader_writes_once_it_is_ready_and_only_in_the_term_that_was_meant) {
    SeenGroup seen{{RaftId{1}}};
    seen.lead();
    const raft::Term term = seen.raft.term();
    const auto way = [&](const Origin& origin, bool ready) {
        return route_of(pending(origin, passed_on(write())), seen.group(), ready).way;
    };
    EXPECT_EQ(way(Ticket{1}, true), Way::write);
    EXPECT_EQ(way(Ticket{1}, false), Way::hold);
    EXPECT_EQ(way(PeerTicket{RaftId{2}, Ticket{1}, term}, true), Way::write);
    EXPECT_EQ(way(PeerTicket{RaftId{2}, Ticket{1}, raft::previous(term)}, true), Way::refuse);
}

TEST(Routing, a_follower_forwards_only_requests_not_yet_forwarded) {
    SeenGroup seen{{RaftId{1}, RaftId{2}}};
    const auto route = [&](schema::Request request) {
        return route_of(pending(Ticket{1}, std::move(request)), seen.group(), false);
    };
    EXPECT_EQ(route(write()).way, Way::hold);
    EXPECT_EQ(route(transfer_to(2)).way, Way::hold);
    const raft::Message heartbeat{RaftId{2}, RaftId{1}, raft::Term{2}, raft::MsgHeartbeat{}};
    seen.raft.receive(Instant{}, heartbeat);
    ASSERT_EQ(seen.group().leader(), RaftId{2});
    EXPECT_EQ(route(write()).way, Way::pass_on);
    EXPECT_EQ(route(write()).to, RaftId{2});
    EXPECT_EQ(route(passed_on(write())).why->code, Errc::not_leader);
    EXPECT_EQ(route(transfer_to(2)).way, Way::name_leader) << "it leads already";
    EXPECT_EQ(route(transfer_to(1)).way, Way::pass_on);
    EXPECT_EQ(route(transfer_to(0)).way, Way::name_leader) << "somebody else leads";
    EXPECT_EQ(route(read_job("web")).way, Way::read);
    EXPECT_EQ(route(schema::Request{}).why->code, Errc::invalid_argument);
}

TEST(Routing, a_removed_server_serves_stale_reads_and_forwards_its_registration) {
    SeenGroup seen{{RaftId{2}}};
    seen.outside = true;
    const auto route = [&](Origin origin, schema::Request request) {
        return route_of(pending(origin, std::move(request)), seen.group(), false);
    };
    EXPECT_EQ(route(Ticket{1}, stale(read_job("web"))).way, Way::stale_read);
    EXPECT_EQ(route(Ticket{1}, read_job("web")).why->code, Errc::no_leader);
    EXPECT_EQ(route(OwnWork{}, write()).why->code, Errc::no_leader);
    const Route through = route(OwnWork{RaftId{2}}, write());
    EXPECT_EQ(through.way, Way::forward_to_member);
    EXPECT_EQ(through.to, RaftId{2});
}

}  // namespace
}  // namespace drover::server
