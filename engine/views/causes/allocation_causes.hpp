// Explains why one allocation does not simply run, from its status and its tasks' events.
#pragma once

#include <optional>

#include "engine/state/view.hpp"
#include "engine/views/causes/cause_set.hpp"

namespace drover::views {

// Returns nullopt for an allocation that is healthy, has finished, or is starting or stopping
// without a problem. Those cases are fast, because the task states are not parsed.
[[nodiscard]] std::optional<Cause> allocation_cause(const state::StateView& view,
                                                    const state::AllocationRow& row);

// The wait of a live allocation that does not serve, and has no cause.
[[nodiscard]] schema::Wait serving_wait(const state::AllocationRow& row);

// Returns an empty string if the event is no failure.
[[nodiscard]] std::string failure_text(const schema::TaskEvent& event);

// Returns how many allocations of the group the latest evaluation could not place.
[[nodiscard]] std::int64_t queued_allocations(const state::StateView& view,
                                              const state::JobKey& job, std::string_view group);

}  // namespace drover::views
