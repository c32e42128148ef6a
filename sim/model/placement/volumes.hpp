// Decides whether a node can give an allocation its host volumes and CSI volumes.
#pragma once

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

[[nodiscard]] Fit volumes_fit(const Fleet& fleet, const Host& host,
                              const PlacementRequest& request);

}  // namespace drover::sim::model
