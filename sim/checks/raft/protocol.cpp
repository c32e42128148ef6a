#include "sim/checks/raft/protocol.hpp"

#include <algorithm>

#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

void report_violation(World& world, const ServerProcess& server, std::string_view fault) {
    world.judge("protocol");
    if (fault.empty()) return;
    world.fail("protocol", "server " + std::to_string(server.number() + 1) + " " +
                               std::string{fault} + " (term " +
                               std::to_string(server.term().value()) + ")");
}

// The checker counts the quorum itself, so that it detects a bug in the engine's counting. The
// leader always counts as agreeing.
template <class Agrees>
bool quorum_agrees(const raft::Raft& leader, Agrees agrees) {
    const auto majority_of = [&](const std::set<raft::RaftId>& voters) {
        const auto count = std::ranges::count_if(
            voters, [&](raft::RaftId id) { return id == leader.id() || agrees(id); });
        return voters.empty() || 2 * count > std::ssize(voters);
    };
    return majority_of(leader.conf().voters) && majority_of(leader.conf().voters_outgoing);
}

const raft::Message* only_message(std::span<const server::Input> inputs) {
    if (inputs.size() != 1) return nullptr;
    const auto* const received = std::get_if<server::PeerMessageReceived>(&inputs.front());
    return received == nullptr ? nullptr : std::get_if<raft::Message>(&received->message);
}

void collect_answers(Reaction& reaction, const std::vector<server::Effect>& effects) {
    for (const server::Effect& effect : effects) {
        const auto* const sent = std::get_if<server::SendMessage>(&effect);
        if (sent == nullptr || sent->to != reaction.message.from) continue;
        if (const auto* const answer = std::get_if<raft::Message>(&sent->message))
            reaction.answers.push_back(answer->body);
    }
}

bool has_gap(const raft::MsgApp& append) {
    raft::Index index = append.previous.index;
    for (const raft::Entry& entry : append.entries) {
        index = raft::next(index);
        if (entry.index != index) return true;
    }
    return false;
}

}  // namespace

// A server starts with the membership in its snapshot, which may be older than the membership it
// had before the restart.
void ProtocolChecker::server_started(World& /*world*/, const ServerProcess& server) {
    if (const raft::Raft* const member = server.consensus())
        peer(member->id()).members = member->conf();
}

void ProtocolChecker::step_begins(World& world, const ServerProcess& server,
                                  std::span<const server::Input> inputs) {
    const raft::Raft* const member = server.consensus();
    if (member == nullptr) return;
    Peer& own = peer(member->id());
    own.commit_before = member->commit_index();
    own.applied_before = member->applied_index();
    own.led_before = member->leads();
    own.reaction.reset();
    const raft::Message* const message = only_message(inputs);
    if (message == nullptr || !has_rules(*message)) return;
    const MemberState before = state_of(*member);
    if (before.deadline && *before.deadline <= world.now(server.number())) return;
    own.reaction = Reaction{*message, before, {}, server.disk().write_in_flight(), {}};
}

void ProtocolChecker::step_ended(World& world, const ServerProcess& server,
                                 const std::vector<server::Effect>& effects) {
    const raft::Raft* const member = server.consensus();
    if (member == nullptr) return;
    Peer& own = peer(member->id());
    own.members_changed = false;
    if (member->applied_index() != own.applied_before)
        report_violation(world, server, check_members(*member));
    if (own.led_before && member->commit_index() > own.commit_before && member->leads())
        report_violation(world, server, check_commit(*member));
    if (!own.reaction) return;
    own.reaction->after = state_of(*member);
    collect_answers(*own.reaction, effects);
    report_violation(world, server, broken_rule(*own.reaction));
}

void ProtocolChecker::message_sent(World& world, const ServerProcess& server,
                                   const raft::Message& message) {
    remember(world.now(), message);
    if (const raft::Raft* const member = server.consensus())
        report_violation(world, server, check_message(*member, message));
}

void ProtocolChecker::remember(Instant now, const raft::Message& message) {
    Peer& sender = peer(message.from);
    if (std::holds_alternative<raft::MsgHeartbeatResp>(message.body)) {
        sender.heartbeat_answered = now;
    } else if (const auto* const held = std::get_if<raft::MsgAppResp>(&message.body)) {
        raft::Index& highest = sender.acknowledged[message.term];
        if (!held->rejected()) highest = std::max(highest, held->index);
    } else if (const auto* const read = std::get_if<raft::MsgReadIndex>(&message.body)) {
        if (std::exchange(sender.read, read->context) != read->context)
            sender.read_requested_at = now;
    }
}

std::string_view ProtocolChecker::check_members(const raft::Raft& member) {
    Peer& own = peer(member.id());
    own.members_changed = own.members != member.conf();
    if (own.members_changed) own.members = member.conf();
    // A snapshot's membership takes effect before the snapshot is applied.
    if (member.log().snapshot_pending() || member.applied_index() < newest_applied_) return {};
    const bool is_first = member.applied_index() > newest_applied_;
    newest_applied_ = member.applied_index();
    if (own.members == newest_members_) return {};
    newest_members_ = own.members;
    return is_first ? "" : "has a different membership than a server with the same entries";
}

std::string_view ProtocolChecker::check_commit(const raft::Raft& leader) {
    if (peer(leader.id()).members_changed) return {};
    const bool held = quorum_agrees(leader, [&](raft::RaftId id) {
        return peer(id).acknowledged[leader.term()] >= leader.commit_index();
    });
    return held ? "" : "commits an entry that no quorum has acknowledged";
}

// Raft thesis 6.4 (read-only queries).
std::string_view ProtocolChecker::check_read(const raft::Raft& leader, const Peer& requester,
                                             const raft::MsgReadIndexResp& answer) {
    if (!leader.leads() || peer(leader.id()).members_changed) return {};
    if (leader.term_at(answer.index).value_or(leader.term()) != leader.term())
        return "confirms a read before it has committed an entry of its own term";
    if (answer.context != requester.read) return {};
    const bool confirmed = quorum_agrees(leader, [&](raft::RaftId id) {
        return peer(id).heartbeat_answered >= requester.read_requested_at;
    });
    return confirmed ? "" : "confirms a read although no quorum has answered since it was asked";
}

std::string_view ProtocolChecker::check_message(const raft::Raft& sender,
                                                const raft::Message& message) {
    Peer& receiver = peer(message.to);
    if (const auto* const beat = std::get_if<raft::MsgHeartbeat>(&message.body)) {
        if (beat->commit > receiver.acknowledged[message.term])
            return "tells a follower to commit more than it has acknowledged";
    } else if (const auto* const append = std::get_if<raft::MsgApp>(&message.body)) {
        if (has_gap(*append)) return "sends entries with a gap";
    } else if (const auto* const read = std::get_if<raft::MsgReadIndexResp>(&message.body)) {
        return check_read(sender, receiver, *read);
    }
    return {};
}

}  // namespace drover::sim
