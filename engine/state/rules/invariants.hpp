// The invariants of the tables, their derived indexes and their digests. See base/invariant.hpp.
#pragma once

#include "engine/base/invariant.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

// Reads every row.
[[nodiscard]] BrokenInvariant broken_invariant(const Tables& tables);

}  // namespace drover::state
