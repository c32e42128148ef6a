// Whether the reschedule policy lets an allocation be replaced that turns out bad right now.
#pragma once

#include "engine/base/time.hpp"
#include "engine/state/types.hpp"

namespace drover::schema {
class TaskGroup;
}  // namespace drover::schema

namespace drover::control {

// By the policy of this group: that of the job as it is registered, or as the allocation knows it.
[[nodiscard]] bool may_be_rescheduled(const state::AllocationRow& row,
                                      const schema::TaskGroup* group, WallTime wall);

}  // namespace drover::control
