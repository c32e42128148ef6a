// The faults and requests from which timelines are drawn. The steps of a pattern are separated by
// " & ", by " + " if the next follows within a second, or by " ~ " if it follows after 12 to 30 s.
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
