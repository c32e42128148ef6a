// Explains what the deployment of a job's current version waits for.
#pragma once

#include <optional>

#include "engine/state/view.hpp"
#include "engine/views/causes/cause_set.hpp"

namespace drover::views {

// Returns nullopt if the version has no deployment, or if that succeeded or was cancelled.
[[nodiscard]] std::optional<Cause> deployment_cause(const state::StateView& view,
                                                    const state::JobPtr& job);

}  // namespace drover::views
