#include "sim/checks/raft/election_timing.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

template <class... Bodies>
bool has_body(const raft::Message& message) {
    return (std::holds_alternative<Bodies>(message.body) || ...);
}

const raft::Message* raft_message_in(const server::Effect& effect) {
    const auto* const sent = std::get_if<server::SendMessage>(&effect);
    return sent == nullptr ? nullptr : std::get_if<raft::Message>(&sent->message);
}

// A server that halts sends nothing more, even if a pause has left its heartbeats overdue.
bool is_halt(const server::Effect& effect) { return std::holds_alternative<server::Halt>(effect); }

bool asks_for_vote(const raft::Message& message) {
    const auto* const vote = std::get_if<raft::MsgVote>(&message.body);
    return vote != nullptr ? !vote->transfer : has_body<raft::MsgPreVote>(message);
}

bool grants_pre_vote(const server::Effect& effect, raft::RaftId candidate) {
    const raft::Message* const message = raft_message_in(effect);
    if (message == nullptr || message->to != candidate) return false;
    const auto* const answer = std::get_if<raft::MsgPreVoteResp>(&message->body);
    return answer != nullptr && answer->granted;
}

}  // namespace

void ElectionTiming::server_started(World& /*world*/, const ServerProcess& server) {
    members_.erase(server.number());
}

void ElectionTiming::step_begins(World& world, const ServerProcess& server,
                                 std::span<const server::Input> inputs) {
    const raft::Raft* const before = server.consensus();
    if (before == nullptr) return;
    Member& member = members_[server.number()];
    member.role = before->role();
    member.term = before->term();
    member.leader = before->leader();
    member.now = world.now(server.number());
    member.leaders.clear();
    member.followers.clear();
    member.is_released = member.is_asked_to_vote = false;
    member.only_candidate.reset();
    for (const server::Input& input : inputs) {
        // An earlier input of the step may have named another leader.
        if (const auto* const lost = std::get_if<server::PeerLost>(&input))
            member.is_released |= lost->peer == member.leader || inputs.size() > 1;
        const auto* const received = std::get_if<server::PeerMessageReceived>(&input);
        if (received == nullptr) continue;
        if (std::holds_alternative<server::SnapshotPart>(received->message))
            member.quiet_since.reset();
        const auto* const message = std::get_if<raft::Message>(&received->message);
        if (message == nullptr) continue;
        note_message(member, *message);
        // A late request for the present term cannot depose its leader.
        if (inputs.size() == 1 && asks_for_vote(*message) && message->term > member.term)
            member.only_candidate = message->from;
    }
}

void ElectionTiming::note_message(Member& member, const raft::Message& message) {
    if (has_body<raft::MsgApp, raft::MsgHeartbeat>(message)) member.leaders.push_back(message.term);
    if (has_body<raft::MsgAppResp, raft::MsgHeartbeatResp>(message))
        member.followers.emplace_back(message.from, message.term);
    member.is_released |= has_body<raft::MsgTimeoutNow>(message);
    member.is_asked_to_vote |= has_body<raft::MsgVote>(message);
    if (has_body<raft::MsgSnap>(message)) member.quiet_since.reset();
}

void ElectionTiming::server_stepped(World& world, const ServerProcess& server,
                                    const std::vector<server::Effect>& effects) {
    const raft::Raft* const after = server.consensus();
    const auto member = members_.find(server.number());
    if (after == nullptr || member == members_.end() || !world.scenario.checks.raft) return;
    std::string_view fault = member->second.role == raft::Role::leader
                                 ? resignation_fault(member->second, *after)
                                 : follower_fault(member->second, *after, effects);
    remember_step(member->second, *after, effects);
    if (fault.empty() && !std::ranges::any_of(effects, is_halt))
        fault = silence_fault(member->second, *after);
    world.judge("protocol");
    if (!fault.empty())
        world.fail("protocol",
                   "server " + std::to_string(server.number() + 1) + " " + std::string{fault});
}

// Thesis 3.4, and 4.2.3 for the votes.
std::string_view ElectionTiming::follower_fault(const Member& member, const raft::Raft& after,
                                                const std::vector<server::Effect>& effects) {
    if (!member.led_at || member.now - *member.led_at >= after.config().election_timeout() ||
        member.is_released)
        return {};
    if (after.role() != raft::Role::follower && after.conf().voters.size() > 1)
        return "starts an election although it has heard its leader within the election timeout";
    if (!member.only_candidate || !after.config().check_quorum) return {};
    SOMETIMES("checks.candidate_meets_live_leader");
    const auto grants = [&](const auto& one) {
        return grants_pre_vote(one, *member.only_candidate);
    };
    return after.term() != member.term || std::ranges::any_of(effects, grants)
               ? "supports a candidate although it has heard its leader within the election timeout"
               : "";
}

// Thesis 6.2.
std::string_view ElectionTiming::resignation_fault(const Member& member, const raft::Raft& after) {
    if (after.leads() || after.term() != member.term || after.conf() != member.members) return {};
    const Instant since = member.now - after.config().election_timeout();
    if (member.elected_at > since) return "gives up its leadership within an election timeout";
    if (member.members_changed_at > since) return {};
    const auto has_majority = [&](const std::set<raft::RaftId>& voters) {
        const auto count = std::ranges::count_if(voters, [&](raft::RaftId id) {
            const auto answer = member.responded_at.find(id);
            return id == after.id() ||
                   (answer != member.responded_at.end() && answer->second > since);
        });
        return voters.empty() || 2 * count > std::ssize(voters);
    };
    return has_majority(member.members.voters) && has_majority(member.members.voters_outgoing)
               ? "gives up its leadership although a quorum has answered within the election "
                 "timeout"
               : "";
}

std::string_view ElectionTiming::silence_fault(const Member& member, const raft::Raft& after) {
    const Duration timeout = after.config().election_timeout();
    if (member.quiet_since && member.now - *member.quiet_since > 2 * timeout)
        return "starts no election although it has heard no leader for two election timeouts";
    if (!after.leads()) return {};
    for (const raft::RaftId voter : member.members.voters) {
        const auto sent = member.sent_at.find(voter);
        const Instant latest = std::max(member.members_changed_at,
                                        sent == member.sent_at.end() ? Instant{} : sent->second);
        if (voter != after.id() && member.now - latest >= timeout)
            return "leads, and has sent a follower nothing for an election timeout";
    }
    return {};
}

void ElectionTiming::remember_step(Member& member, const raft::Raft& after,
                                   const std::vector<server::Effect>& effects) {
    const bool is_follower = after.role() == raft::Role::follower;
    const bool has_changed = after.term() != member.term || after.role() != member.role;
    const bool is_led = std::ranges::count(member.leaders, after.term()) != 0;
    if (has_changed) member.led_at.reset();
    if (is_led && is_follower) member.led_at = member.now;
    if (member.is_released) member.led_at.reset();

    // A server does not stand before it has applied a change of the members, or a snapshot.
    const bool may_stand = is_follower && after.conf().votes(after.id()) && after.next_deadline() &&
                           !after.log().snapshot_pending() && !after.log().unapplied_conf_change();
    // After a pause, a server may start an election and lose it within one step.
    const bool has_stood = std::ranges::any_of(effects, [](const server::Effect& effect) {
        const raft::Message* const message = raft_message_in(effect);
        return message != nullptr && asks_for_vote(*message);
    });
    if (has_stood && is_follower && !has_changed && !is_led)
        SOMETIMES("checks.candidacy_within_one_step");
    if (!member.quiet_since || has_changed || has_stood || is_led || member.is_asked_to_vote ||
        member.is_released)
        member.quiet_since = member.now;
    if (!may_stand) member.quiet_since.reset();
    if (!after.leads()) return;

    if (has_changed) {
        member.elected_at = member.now;
        member.responded_at.clear();
    }
    if (has_changed || member.members != after.conf()) {
        member.members = after.conf();
        member.members_changed_at = member.now;
    }
    for (const auto& [follower, term] : member.followers) {
        if (term == after.term()) member.responded_at[follower] = member.now;
    }
    for (const server::Effect& effect : effects) {
        const raft::Message* const message = raft_message_in(effect);
        if (message != nullptr && has_body<raft::MsgApp, raft::MsgHeartbeat>(*message))
            member.sent_at[message->to] = member.now;
    }
}

}  // namespace drover::sim
