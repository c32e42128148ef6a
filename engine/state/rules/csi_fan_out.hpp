// A monolith for local disks knows only its own node's snapshots and volumes, and the state does
// not record where a snapshot is. So a request about one goes through the plugin's topologies in
// turn.
#pragma once

#include <optional>

#include "engine/state/rules/csi.hpp"

namespace drover::state {

// Does nothing unless the admitted operation must fan out. It may change the controller.
void begin_fan_out(const Tables& tables, schema::CsiOperation& operation);

// Takes the result of the present controller. Returns the result of the whole operation, or nothing
// if the operation has moved on to another controller.
[[nodiscard]] std::optional<schema::CsiResult> continue_fan_out(const Tables& tables,
                                                                schema::CsiOperation& operation,
                                                                const schema::CsiResult& result);

}  // namespace drover::state
