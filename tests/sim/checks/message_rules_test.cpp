// Tests that each Raft message rule accepts a correct reaction and reports a slightly wrong one.
// `make mutants` tests the same rules with bugs injected into the engine.
#include "sim/checks/raft/message_rules.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

constexpr raft::EntryId entry_at(std::uint64_t term, std::uint64_t index) {
    return {raft::Term{term}, raft::Index{index}};
}

// Returns a step in which nothing changes, of a follower in term 5 with ten entries, six of them
// committed.
Reaction reaction_to(std::uint64_t term, raft::MessageBody body) {
    Reaction step;
    step.message = {raft::RaftId{2}, raft::RaftId{1}, raft::Term{term}, std::move(body)};
    step.before.role = raft::Role::follower;
    step.before.term = raft::Term{5};
    step.before.last = entry_at(5, 10);
    step.before.commit = raft::Index{6};
    step.after = step.before;
    return step;
}

TEST(MessageRules, an_unused_vote_goes_only_to_an_eligible_candidate) {
    Reaction fit = reaction_to(5, raft::MsgVote{entry_at(5, 10)});
    Reaction behind = reaction_to(5, raft::MsgVote{entry_at(4, 99)});
    EXPECT_EQ(broken_rule(fit), "withholds its unused vote from an eligible candidate");
    EXPECT_EQ(broken_rule(behind), "");
    fit.after.vote = behind.after.vote = fit.message.from;
    EXPECT_EQ(broken_rule(fit), "");
    EXPECT_EQ(broken_rule(behind), "votes for a candidate whose log is behind its own");
}

TEST(MessageRules, an_outdated_pre_vote_is_answered_unless_a_write_holds_the_answer_up) {
    Reaction step = reaction_to(3, raft::MsgPreVote{entry_at(2, 1)});
    EXPECT_EQ(broken_rule(step), "does not tell a pre-candidate its higher term");
    step.disk_busy = true;
    EXPECT_EQ(broken_rule(step), "");
}

TEST(MessageRules, an_append_commits_and_removes_nothing_beyond_its_entries) {
    Reaction step = reaction_to(5, raft::MsgApp{entry_at(5, 8), raft::Index{10}, {}});
    step.after.commit = raft::Index{8};
    EXPECT_EQ(broken_rule(step), "");
    step.after.last = entry_at(5, 8);
    EXPECT_EQ(broken_rule(step), "drops entries of the leader's own term");
    step.after.commit = raft::Index{9};
    EXPECT_EQ(broken_rule(step), "commits entries that the leader's message does not cover");
}

}  // namespace
}  // namespace drover::sim
