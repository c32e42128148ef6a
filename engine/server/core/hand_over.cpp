// Handing over leadership because somebody asks for it: an operator who names the next leader, or a
// server that is about to stop and asks itself. Asked twice for the same leader, it is done once.
// See core.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {

void Server::Core::hand_over(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    const raft::RaftId wanted{pending.request->transfer_leadership().raft_id()};
    if (wanted != raft::RaftId{} && !everybody_speaks_protocol_3(view())) {
        return refuse(
            step, key,
            {Errc::conflict,
             "leadership can be transferred to a named server only when every server speaks "
             "Raft protocol 3; `operator raft list-peers` shows who does not"});
    }
    const auto successor = wanted == raft::RaftId{} ? best_successor(raft_) : wanted;
    if (!successor) {
        SOMETIMES("server.no_successor");
        return refuse(
            step, key,
            {Errc::conflict, "leadership was not transferred: no other voter can be reached"});
    }
    const auto begun = raft_.transfer_leadership(step.now, *successor);
    if (!begun) return refuse(step, key, begun.error());
    requests_.move(key, Phase::handing_over);
    pending.successor = successor;
    requests_.wake_at(key, pending.deadline);
}

void Server::Core::settle_hand_overs(Step& step) {
    for (const RequestKey key : requests_.in_phase(Phase::handing_over)) {
        const Pending& pending = requests_.at(key);
        const auto successor = pending.successor;
        const auto leader = group().leader();
        if (!leader || (raft_.leads() && raft_.transferee() == successor)) continue;
        const bool asked_for = pending.request->transfer_leadership().raft_id() != 0;
        if (raft_.leads() || (asked_for && leader != successor)) {
            SOMETIMES("server.hand_over_fails");
            const Errc code = raft_.leads() ? Errc::timed_out : Errc::conflict;
            refuse(step, key,
                   {code, "server " + std::to_string(successor->value()) +
                              " did not take over; the leader is server " +
                              std::to_string(leader->value())});
        } else {
            tell_leader(step, key);
        }
    }
}

void Server::Core::tell_leader(Step& step, RequestKey key) {
    schema::Response response = new_response(*requests_.at(key).request);
    response.set_index(view().applied_index());
    *response.mutable_leader() = leader_info(group());
    respond(step, key, std::move(response));
}

}  // namespace drover::server
