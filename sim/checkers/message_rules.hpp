// What a server may and must do about one message of consensus. A broken rule rarely does harm in
// the same run, because that takes further faults at the right moments; here it shows at once.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "engine/raft/raft.hpp"

namespace drover::sim {

// The part of a member's state that the rules speak of.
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

// A step whose only cause was one message: no timer was due.
struct Reaction {
    raft::Message message;
    MemberState before, after;
    bool disk_busy{};                        // answers may wait for a write
    std::vector<raft::MessageBody> answers;  // sent to the message's sender in this step
};

// Whether any rule is about this kind of message.
[[nodiscard]] bool has_rules(const raft::Message& message);

// What the server did wrong, as the end of a sentence; empty if it kept all rules.
[[nodiscard]] std::string_view broken_rule(const Reaction& reaction);

}  // namespace drover::sim
