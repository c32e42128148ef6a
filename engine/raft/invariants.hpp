// What must hold of one member at any moment, and between two moments of it. Tests run both
// functions after every input, and the simulator runs the first one.
#pragma once

#include <optional>
#include <string>

#include "engine/base/invariant.hpp"
#include "engine/raft/raft.hpp"

namespace drover::raft {

[[nodiscard]] BrokenInvariant broken_invariant(const Raft& raft);
[[nodiscard]] BrokenInvariant broken_invariant(const Raft& before, const Raft& after);

}  // namespace drover::raft
