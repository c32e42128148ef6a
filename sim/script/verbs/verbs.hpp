// The table of all verbs that a timeline may use.
#pragma once

#include "sim/scenario/step.hpp"

namespace drover::sim {

[[nodiscard]] VerbTable all_verbs();

}  // namespace drover::sim
