// Who holds which name of a group. An allocation whose client is out of reach and the one that
// stands in for it are one holder; so are a canary that was promoted and the allocation that it was
// a trial for. This is decided here and nowhere else: counts, limits and stops are about holders.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/scheduler/reconcile/classify.hpp"

namespace drover::scheduler {

// What becomes of an allocation whose name somebody else holds.
enum class Lot : std::uint8_t {
    waits,       // out of reach: it may still come back, and then one of the two is chosen
    lost,        // out of reach for too long, or for ever
    over,        // it has ended, and nobody needs to be told
    superseded,  // stops: the holder is of a newer version, or runs while this one has failed
    outdone,     // stops: whom it stood in for is back, and stays
    duplicate,   // runs beside the holder for no reason, and needs a name of its own
};

struct Rival {
    state::AllocationPtr allocation;
    Lot lot{};
};

struct Contest {
    bool batch = false;
    // Who stays where an original is back: the group's disconnect.reconcile.
    std::string strategy;
    // Canaries on trial have the names of others on purpose, and compete among themselves.
    AllocationSet trials;
    // All of the group, also those that have ended: who replaced whom.
    const std::vector<state::AllocationPtr>& known;
};

// Leaves one allocation for each name in the classes; gives those that it took out, in the order of
// the names.
[[nodiscard]] std::vector<Rival> settle_names(Classes& classes, const Contest& contest);

// It went without anybody's wish, and nobody followed it: its name is to be held again.
[[nodiscard]] bool is_missed(const state::AllocationRow& row);

// Names of a group's allocations, each counted once however many have it.
[[nodiscard]] std::size_t count_names(const std::vector<state::AllocationPtr>& rows);

}  // namespace drover::scheduler
