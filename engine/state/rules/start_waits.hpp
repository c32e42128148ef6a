// Finds what an allocation must wait for on other nodes before it starts, by the rule of
// holding.hpp. A wait is computed on each read and never stored. The holders on its own node are
// that node's business (client/held_resources.hpp).
#pragma once

#include <optional>
#include <string>

#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::state {

[[nodiscard]] std::optional<schema::StartWait> start_wait(const StateView& view,
                                                          const AllocationRow& row);
// Both have the same name. See schema/objects/overlap.hpp.
[[nodiscard]] bool waits_for_name(const StateView& view, const AllocationRow& row,
                                  const AllocationRow& holder);
// Whether a wait that the node names has ended, or has another reason now.
[[nodiscard]] bool has_changed_wait(const StateView& view, const schema::NodeWork& query);

// Says that something waits for this holder, and how an operator can end the wait.
[[nodiscard]] std::string wait_reason(const StateView& view, const AllocationRow& holder);
[[nodiscard]] std::string wait_reason(const schema::UnconfirmedNode& node);

}  // namespace drover::state
