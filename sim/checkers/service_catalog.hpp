// Judges the catalogue of services against the tasks that really run.
#pragma once

#include <string>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

// No instance outlives its task: it is gone once the servers have ended its allocation, hold its
// node for down, or have taken any report that its agent sent after it learnt of the task's end.
void check_catalog(World& world);

// At rest the catalogue equals what runs, every health is true, and no allocation waits for a turn
// to restart. Returns what differs.
[[nodiscard]] std::string catalog_difference(const World& world, const state::StateView& view);

}  // namespace drover::sim
