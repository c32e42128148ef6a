// Checks that a server has synced a vote or a log entry to disk before it reports that vote or
// entry to a peer, and that a persisted vote never changes within its term.
#pragma once

#include <string>

#include "engine/raft/message.hpp"
#include "engine/raft/types.hpp"

namespace drover::sim {

class Disk;

// Returns a violation if the outgoing message grants a vote or acknowledges an entry that is not on
// disk, and an empty string otherwise.
[[nodiscard]] std::string unsynced_claim(const Disk& disk, const raft::Message& message);

// Returns a violation if `next` changes the vote already persisted for its term, and an empty
// string otherwise.
[[nodiscard]] std::string changed_vote(const Disk& disk, const raft::HardState& next);

}  // namespace drover::sim
