// Rules for how a server may and must react to a single Raft message. A broken rule rarely causes
// damage in the same run, because damage needs further, well-timed faults. These rules detect the
// violation in the step where it happens.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "engine/raft/raft.hpp"

namespace drover::sim {

// The part of a Raft member's state that the rules use.
struct MemberState {
    raft::Role role{};
    raft::Term term;
    std::optional<raft::RaftId> vote, leader;
    raft::EntryId last;
    raft::Index commit;
    std::optional<Instant> deadline;
    bool check_quorum{};
};

[[nodiscard]] MemberState state_of(const raft::Raft& member);

// An engine step that was triggered by exactly one message, with no timer due.
struct Reaction {
    raft::Message message;
    MemberState before, after;
    bool disk_busy{};                        // if true, responses may be waiting for a disk write
    std::vector<raft::MessageBody> answers;  // the messages that this step sent back to the sender
};

// Returns true if a rule applies to this type of message.
[[nodiscard]] bool has_rules(const raft::Message& message);

// Returns the violation as a phrase that follows the server's name, or an empty string if the
// server kept all rules.
[[nodiscard]] std::string_view broken_rule(const Reaction& reaction);

}  // namespace drover::sim
