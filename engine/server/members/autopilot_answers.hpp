// Autopilot's settings, and the health of the servers as the leader sees it. Internal.
#pragma once

#include "engine/server/members/group.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

// Both return what an operator has stored, or else this server's own configuration.
[[nodiscard]] schema::AutopilotConfiguration autopilot_settings(
    const state::StateView& view, const control::AutopilotConfig& own);
[[nodiscard]] control::AutopilotConfig autopilot_config(const state::StateView& view,
                                                        control::AutopilotConfig own);

[[nodiscard]] schema::AutopilotHealth autopilot_health(const Step& step, const Group& group,
                                                       const Config& config,
                                                       const control::Autopilot& autopilot);

}  // namespace drover::server
