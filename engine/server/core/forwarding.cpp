#include "engine/server/core/forwarding.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::server {
namespace {

bool nothing_was_proposed(const schema::Response& response) {
    return schema::has_failed_with(response, Errc::not_leader) ||
           schema::has_failed_with(response, Errc::no_leader);
}

void time_out_by(Requests& requests, RequestKey key, Instant latest) {
    Pending& pending = requests.at(key);
    pending.deadline = std::min(pending.deadline, latest);
    requests.wake_at(key, pending.deadline);
}

}  // namespace

void forward(StepContext& step, Requests& requests, RequestKey key, raft::RaftId leader) {
    Pending& pending = requests.at(key);
    auto passed_on = std::make_shared<schema::Request>(*pending.request);
    passed_on->set_forwarded(true);
    passed_on->set_timeout_ns(
        std::max<Duration>(pending.deadline - step.now, request_retry_interval).count());
    requests.move(key, Phase::forwarded);
    pending.forwarded_to = leader;
    pending.forwarded_in = step.raft.term();
    pending.fate_hidden = false;
    requests.note_forwarded(key, pending.request->request_id());
    requests.wake_at(key, pending.deadline);
    step.emit(
        SendMessage{leader, ForwardedRequest{Ticket{key}, std::move(passed_on), step.raft.term()}});
}

// The member passes the write on to its leader, whose term this server does not know, and no local
// log shows what becomes of it. That member is tried once.
void forward_from_outside(StepContext& step, Requests& requests, RequestKey key,
                          raft::RaftId member) {
    Pending& pending = requests.at(key);
    pending.origin = OwnWork{};
    requests.move(key, Phase::forwarded);
    pending.forwarded_to = member;
    pending.fate_hidden = true;
    time_out_by(requests, key, step.now + step.config.hold_timeout);
    step.emit(SendMessage{member, ForwardedRequest{Ticket{key}, pending.request}});
}

void on_forwarded_response(StepContext& step, OpenRequests& requests, raft::RaftId from,
                           const ForwardedResponse& answer) {
    const RequestKey key = answer.ticket.value();
    if (!requests.table().is(key, Phase::forwarded)) return;
    const Pending& pending = requests.at(key);
    if (pending.forwarded_to != from) return;
    if (pending.request->request_id() != answer.response->request_id()) return;
    // An answer to a try in an earlier term says nothing about the present try.
    if (answer.term && answer.term != pending.forwarded_in) return;
    if (nothing_was_proposed(*answer.response)) {
        SOMETIMES("server.forwarded_write_retried");
        return requests.hold(step, key);
    }
    requests.respond(step, key, *answer.response);
}

// The request or its response may be lost. If the write has happened, the local log shows it soon.
void hurry_after_reconnect(StepContext& step, Requests& requests, raft::RaftId peer) {
    constexpr Duration log_timeout = std::chrono::seconds{1};
    for (const RequestKey key : requests.in_phase(Phase::forwarded)) {
        if (requests.at(key).forwarded_to == peer)
            time_out_by(requests, key, step.now + log_timeout);
    }
}

// A former leader will hardly answer, but the local log may still show whether the write happened.
void hurry_after_leader_change(StepContext& step, Requests& requests) {
    for (const RequestKey key : requests.in_phase(Phase::forwarded)) {
        if (requests.at(key).forwarded_to != step.group().leader())
            time_out_by(requests, key, step.now + step.config.hold_timeout);
    }
}

}  // namespace drover::server
