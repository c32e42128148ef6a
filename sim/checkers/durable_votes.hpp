// What a server promises to others rests on its disk: a vote, and entries that it says it has. And
// a vote, once written, stays for its term.
#pragma once

#include <string>

#include "engine/raft/message.hpp"
#include "engine/raft/types.hpp"

namespace drover::sim {

class Disk;

// What is wrong with a message, when it leaves; empty: nothing.
[[nodiscard]] std::string unfounded(const Disk& disk, const raft::Message& message);

// What is wrong with a vote that is to be written; empty: nothing.
[[nodiscard]] std::string changed_vote(const Disk& disk, const raft::HardState& next);

}  // namespace drover::sim
