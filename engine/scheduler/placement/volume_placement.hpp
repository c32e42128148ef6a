// Chooses the node for a new dynamic host volume.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// Returns the raw IDs of the best nodes, the least loaded first. If no node fits, the error counts
// the nodes by reason.
[[nodiscard]] Result<std::vector<std::string>> nodes_for_volume(const state::StateView& view,
                                                                const schema::HostVolume& volume);

}  // namespace drover::scheduler
