// What an acknowledged request must have done in the regions.
#pragma once

#include "engine/schema/request.pb.h"
#include "sim/run/regions/wan.hpp"

namespace drover::sim {

// Returns "" if the request has had its effect. No other request may have touched its object.
[[nodiscard]] std::string missing_effect(const RegionsScenario& scenario, const Wan& wan,
                                         const RegionStep& step, const schema::Response& response);

}  // namespace drover::sim
