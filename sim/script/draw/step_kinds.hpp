// The faults and requests from which timelines are drawn. The sign between two steps of a pattern
// says when the second one follows:
//
//   " & "  after the round's usual gap      " ~ "  after 12 to 30 s
//   " + "  within a second                  " = "  after 40 to 50 s, when a silent node is down
//   " / "  after 2 to 8 s
#pragma once

#include <span>
#include <vector>

#include "sim/scenario/verb.hpp"

namespace drover::sim {

// Returns the patterns that combine verbs or steps, and at their ranks those of single verbs.
[[nodiscard]] std::vector<StepKind> step_kinds(VerbTable verbs);
// These steps take something exclusive from its holder. They need only traits of the cluster.
[[nodiscard]] std::span<const StepKind> handover_kinds();

}  // namespace drover::sim
