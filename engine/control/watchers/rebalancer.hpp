// Carries out the stored moves of a rebalance, within each group's disruption budget. It marks
// allocations as the drainer does. All progress is in the state, so a new leader just goes on.
#pragma once

#include <optional>

#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"

namespace drover::control {

class Rebalancer {
public:
    // Call this at the start of a term, and when the moves have changed.
    void wake(const state::StateView& view, Instant now);
    // Runs the round that is due, and returns its entry or null. `future` must include every
    // proposed entry, because these may use the disruption budget.
    [[nodiscard]] EntryPtr work(const state::StateView& future, Instant now, const Mint& mint);
    [[nodiscard]] std::optional<Instant> next_deadline() const { return next_round_; }

private:
    std::optional<Instant> next_round_;  // set while a move is open
    std::uint64_t seen_index_{};         // of the last round that changed nothing
};

}  // namespace drover::control
