// The waits for an earlier holder of a name, a resource or a volume, and that holder's own stop.
#pragma once

#include <optional>

#include "engine/views/waits/wait.hpp"

namespace drover::views {

// The servers' text for a node's task events names the fence, which a wait has as its command.
[[nodiscard]] std::string without_remedy(std::string reason);

// Returns the task's latest event, passing over those that do not change what it waits for. The
// task must have an event.
[[nodiscard]] const schema::TaskEvent& latest_progress(const schema::TaskState& task);

// It has failed, or only its poststop tasks are left, and a task has not ended yet.
[[nodiscard]] bool is_ending_by_itself(const state::AllocationRow& row);
// `row` has an order to stop and its node has not reported the end, or it is ending by itself.
[[nodiscard]] Wait stop_wait(const state::AllocationRow& row);

struct HolderWait {
    Wait wait;
    bool needs_operator{};  // no timeout is about to end it
};

// Returns nothing unless the pending allocation waits for another one, or for another node.
[[nodiscard]] std::optional<HolderWait> holder_wait(const state::StateView& view,
                                                    const state::AllocationRow& row);
// The same for its CSI claims. Such a wait may also be for the plugin.
[[nodiscard]] std::optional<Wait> claim_wait(const state::StateView& view,
                                             const state::AllocationRow& row);

}  // namespace drover::views
