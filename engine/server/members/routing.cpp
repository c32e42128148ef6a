#include "engine/server/members/routing.hpp"

#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/members/feature_level.hpp"
#include "engine/server/members/removal.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

using Way = Route::Way;

Route rejection(Error why) { return {Way::refuse, {}, std::move(why)}; }
Route rejection(Errc code, const char* message) { return rejection(Error{code, message}); }

Route route_of_hand_over(const schema::Request& request, const Group& group) {
    const raft::RaftId requested{request.transfer_leadership().raft_id()};
    const bool anybody = requested == raft::RaftId{};
    const auto leader = group.leader();
    const bool done = leader && (anybody ? *leader != group.raft.id() : *leader == requested);
    if (done) return {Way::name_leader};
    if (group.raft.leads()) return {Way::hand_over};
    if (anybody) return rejection(Errc::no_leader, "this server is not the leader");
    if (request.forwarded()) return rejection(Errc::not_leader, "this server is not the leader");
    return leader ? Route{Way::pass_on, *leader} : Route{Way::hold};
}

Route route_of_write(const Pending& pending, const Group& group, bool ready) {
    if (is_departure(*pending.request)) {
        if (auto may = check_departure(group.view); !may) {
            // Hold the request: a new cluster is about to agree on its feature level.
            if (group.view.feature_level() == 0) return {Way::hold, {}, std::move(may.error())};
            return rejection(std::move(may.error()));
        }
    }
    // A leader of an earlier release would store these rules, and not enforce them.
    if (state::has_cluster_rules(pending.request->upsert_namespace()) &&
        group.view.feature_level() < state::cluster_rules_level) {
        Error why{Errc::unsupported, "a namespace's rules for Vault and Consul need " +
                                         state::level_text(state::cluster_rules_level) +
                                         "; run `drover operator upgrade finalize`"};
        if (group.view.feature_level() != 0) return rejection(std::move(why));
        if (group.leader() && !group.raft.leads()) SOMETIMES("server.follower_awaits_first_level");
        return {Way::hold, {}, std::move(why)};
    }
    // Reject a write forwarded in another term: the forwarder treats the end of that term as proof
    // that the write never happens.
    const auto* const peer = std::get_if<PeerTicket>(&pending.origin);
    if (peer != nullptr && peer->term && *peer->term != group.raft.term()) {
        SOMETIMES("server.write_of_other_term");
        return rejection(Errc::not_leader, "this server is no longer the leader of that term");
    }
    if (ready) return {Way::write};
    if (pending.request->forwarded() && !group.raft.leads()) {
        SOMETIMES("server.forwarded_to_former_leader");
        return rejection(Errc::not_leader, "this server is not the leader");
    }
    const auto leader = group.leader();
    const bool elsewhere = leader && *leader != group.raft.id();
    return elsewhere ? Route{Way::pass_on, *leader} : Route{Way::hold};
}

}  // namespace

Route route_of(const Pending& pending, const Group& group, bool ready) {
    const schema::Request& request = *pending.request;
    if (request.has_query() && request.consistency() == schema::STALE) return {Way::stale_read};
    if (group.outside) {
        SOMETIMES("server.request_at_removed_server");
        const auto* const own = std::get_if<OwnWork>(&pending.origin);
        if (own != nullptr && own->through) return {Way::forward_to_member, *own->through};
        return rejection(removed_from_group());
    }
    switch (request.body_case()) {
        case schema::Request::kQuery:
        case schema::Request::kPlanJob:
            return {Way::read};
        case schema::Request::kTransferLeadership:
            return route_of_hand_over(request, group);
        case schema::Request::BODY_NOT_SET:
            return rejection(Errc::invalid_argument,
                             "the request has no body that this release knows");
        default:
            return route_of_write(pending, group, ready);
    }
}

Error removed_from_group() {
    return {Errc::no_leader,
            "this server was removed from its group, and knows no leader: ask another server"};
}

}  // namespace drover::server
