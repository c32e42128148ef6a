// Says what the release of a held cluster does to its allocations, and why.
#pragma once

#include "engine/migration/findings.hpp"

namespace drover::migration {

// `held` is the state before the release, and `after` is what a simulation has made of it. Each
// allocation that stops, runs again or waits gets a finding. That is `ordered` if the held state
// gives a reason for it. Anything else is the move's doing, and blocks.
[[nodiscard]] Findings release_effects(const state::StateView& held, const state::StateView& after);

}  // namespace drover::migration
