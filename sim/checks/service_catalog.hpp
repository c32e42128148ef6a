// Checks the service catalog against the tasks that actually run.
#pragma once

#include <string>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

// Checks that no service instance outlives its task. The instance must be gone once the servers
// have ended its allocation, marked its node down, or accepted any update that its agent sent after
// the task ended.
void check_catalog(World& world);

// In a converged cluster the catalog lists exactly the running tasks with their true health, and no
// allocation waits for a rolling restart. Returns the first difference, or an empty string.
[[nodiscard]] std::string catalog_difference(const World& world, const state::StateView& view);

}  // namespace drover::sim
