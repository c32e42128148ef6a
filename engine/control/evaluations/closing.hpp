// Evaluations that end without a run of their own: superseded while they waited, blocked beside
// another of their job, or handed out too often.
#pragma once

#include <vector>

#include "engine/control/config.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"

namespace drover::control {

struct Endings {
    std::vector<state::EvaluationPtr> superseded;
    std::vector<state::EvaluationPtr> duplicates;
    std::vector<state::EvaluationPtr> given_up;  // each is followed by another, some minutes later
};

// In entries of bounded size: after a storm there may be many thousands.
[[nodiscard]] std::vector<EntryPtr> close_evaluations(const state::StateView& view,
                                                      const Config& config, const Endings& endings,
                                                      const Mint& mint);

}  // namespace drover::control
