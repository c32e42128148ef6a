// Decides which allocation holds each allocation name of a group. A disconnected allocation and its
// replacement count as one holder, and so do a promoted canary and the allocation that it replaces.
// All counts, limits and stops are based on the holders chosen here.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/scheduler/reconcile/classify.hpp"
#include "engine/state/disruptions/replacements.hpp"

namespace drover::scheduler {

// The outcome for an allocation whose name is held by another allocation.
enum class RivalOutcome : std::uint8_t {
    waits,       // disconnected; if it reconnects, one of the two is chosen
    lost,        // disconnected for too long, or permanently
    over,        // already ended; nothing to do
    superseded,  // stopped: the holder is a newer version, or runs while this one has failed
    outdone,     // stopped: the original that it replaced has reconnected and is kept
    duplicate,   // runs beside the holder by accident, and needs its own name
};

struct Rival {
    state::AllocationPtr allocation;
    RivalOutcome lot{};
};

struct Contest {
    bool batch = false;
    // The group's disconnect.reconcile, which decides what to keep when an original reconnects.
    std::string strategy;
    // Unpromoted canaries share names with other allocations by design, and compete only with each
    // other.
    AllocationSet trials;
    // All allocations of the group, including terminal ones, to follow chains of replacements.
    const std::vector<state::AllocationPtr>& known;
};

// Leaves one allocation per name in `classes`. Returns the removed allocations in name order.
[[nodiscard]] std::vector<Rival> settle_names(Classes& classes, const Contest& contest);

using state::is_missed;

// Counts the distinct names of the allocations.
[[nodiscard]] std::size_t count_names(const std::vector<state::AllocationPtr>& rows);

}  // namespace drover::scheduler
