// See message_rules.hpp. Section numbers refer to Diego Ongaro's thesis on Raft.
#include "sim/checks/raft/message_rules.hpp"

namespace drover::sim {
namespace {

template <class Body>
const Body* answer_of(const Reaction& reaction) {
    for (const raft::MessageBody& answer : reaction.answers) {
        if (const auto* const body = std::get_if<Body>(&answer)) return body;
    }
    return nullptr;
}

bool holds_lease(const MemberState& member) {
    return member.check_quorum && member.role == raft::Role::leader;
}

// Raft thesis 3.6.1 (election restriction), 4.1 (servers that do not see themselves as voters) and
// 4.2.3 (disruptive servers).
std::string_view rule_for(const Reaction& step, const raft::MsgVote& request) {
    if (step.after.term != step.message.term) return {};
    const bool new_term = step.before.term != step.after.term;
    if (new_term && holds_lease(step.before) && !request.transfer)
        return "lets a candidate depose it while it leads a quorum";
    const bool voted = step.after.vote == step.message.from && (new_term || !step.before.vote);
    if (request.last < step.before.last)
        return voted ? "votes for a candidate whose log is behind its own" : "";
    if (!step.after.vote && !step.after.leader)
        return "withholds its unused vote from an eligible candidate";
    return {};
}

// Raft thesis 9.6 (pre-vote).
std::string_view rule_for(const Reaction& step, const raft::MsgPreVote& request) {
    if (step.after.term != step.before.term || step.after.vote != step.before.vote)
        return "changes its term or vote because of a pre-vote";
    if (step.before.role != raft::Role::leader && step.after.deadline > step.before.deadline)
        return "postpones its own election because of a pre-vote";
    const auto* const answer = answer_of<raft::MsgPreVoteResp>(step);
    if (answer == nullptr) {
        const bool outdated = step.message.term < step.before.term;
        return outdated && !step.disk_busy ? "does not tell a pre-candidate its higher term" : "";
    }
    if (!answer->granted) return {};
    if (holds_lease(step.before)) return "grants a pre-vote while it leads a quorum";
    return request.last < step.before.last ? "grants a pre-vote to a log behind its own" : "";
}

std::string_view rule_for(const Reaction& step, const raft::MsgPreVoteResp& answer) {
    const bool stands =
        step.before.role == raft::Role::pre_candidate && step.after.role == raft::Role::candidate;
    const bool counts = answer.granted && step.message.term == step.after.term;
    return stands && !counts ? "counts a pre-vote that was not granted for this election" : "";
}

// Raft thesis 3.5 (log replication).
std::string_view rule_for(const Reaction& step, const raft::MsgApp& append) {
    const raft::Index compared = raft::advanced(append.previous.index, append.entries.size());
    if (step.after.commit > std::max(step.before.commit, std::min(compared, append.commit)))
        return "commits entries that the leader's message does not cover";
    if (step.before.last.term == step.message.term && step.after.last < step.before.last)
        return "drops entries of the leader's own term";
    const auto* const answer = answer_of<raft::MsgAppResp>(step);
    if (answer != nullptr && answer->rejected() && append.previous.index <= step.before.commit)
        return "reports a conflict among committed entries";
    return {};
}

// Raft thesis 3.10 (leadership transfer).
std::string_view rule_for(const Reaction& step, const raft::MsgTimeoutNow&) {
    const bool asks =
        step.before.role == raft::Role::follower && step.after.role == raft::Role::pre_candidate;
    return asks ? "starts a pre-vote although the leader hands over to it" : "";
}

template <class Body>
concept HasRule = requires(const Reaction& step, const Body& body) { rule_for(step, body); };

}  // namespace

MemberState state_of(const raft::Raft& member) {
    return {member.role(),          member.term(),
            member.vote(),          member.leader(),
            member.log().last(),    member.commit_index(),
            member.next_deadline(), member.config().check_quorum};
}

bool has_rules(const raft::Message& message) {
    return std::visit([]<class Body>(const Body&) { return HasRule<Body>; }, message.body);
}

std::string_view broken_rule(const Reaction& reaction) {
    return std::visit(
        [&]<class Body>(const Body& body) -> std::string_view {
            if constexpr (HasRule<Body>) return rule_for(reaction, body);
            return {};
        },
        reaction.message.body);
}

}  // namespace drover::sim
