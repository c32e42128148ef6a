// Handing over leadership because somebody asks for it: an operator who names the next leader, or a
// server that is about to stop and asks itself. Asked twice for the same leader, it is done once.
#include "engine/server/core/hand_over.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/members/group_answers.hpp"

namespace drover::server {

void hand_over(StepContext& step, OpenRequests& requests, RequestKey key) {
    Pending& pending = requests.at(key);
    const raft::RaftId wanted{pending.request->transfer_leadership().raft_id()};
    if (wanted != raft::RaftId{} && !everybody_speaks_protocol_3(step.view())) {
        return requests.refuse(
            step, key,
            {Errc::conflict,
             "leadership can be transferred to a named server only when every server speaks "
             "Raft protocol 3; `operator raft list-peers` shows who does not"});
    }
    const auto successor = wanted == raft::RaftId{} ? best_successor(step.raft) : wanted;
    if (!successor) {
        SOMETIMES("server.no_successor");
        return requests.refuse(
            step, key,
            {Errc::conflict, "leadership was not transferred: no other voter can be reached"});
    }
    const auto begun = step.raft.transfer_leadership(step.now, *successor);
    if (!begun) return requests.refuse(step, key, begun.error());
    requests.wait(key, Phase::handing_over);
    pending.successor = successor;
}

void settle_hand_overs(StepContext& step, OpenRequests& requests) {
    for (const RequestKey key : requests.table().in_phase(Phase::handing_over)) {
        const Pending& pending = requests.at(key);
        const auto successor = pending.successor;
        const auto leader = step.group().leader();
        if (!leader || (step.raft.leads() && step.raft.transferee() == successor)) continue;
        const bool asked_for = pending.request->transfer_leadership().raft_id() != 0;
        if (step.raft.leads() || (asked_for && leader != successor)) {
            SOMETIMES("server.hand_over_fails");
            const Errc code = step.raft.leads() ? Errc::timed_out : Errc::conflict;
            requests.refuse(step, key,
                            {code, "server " + std::to_string(successor->value()) +
                                       " did not take over; the leader is server " +
                                       std::to_string(leader->value())});
        } else {
            tell_leader(step, requests, key);
        }
    }
}

void tell_leader(StepContext& step, OpenRequests& requests, RequestKey key) {
    schema::Response response = requests.new_response(step, key);
    *response.mutable_leader() = leader_info(step.group());
    requests.respond(step, key, std::move(response));
}

}  // namespace drover::server
