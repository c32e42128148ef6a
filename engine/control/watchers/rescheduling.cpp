// See rescheduling.hpp.
#include "engine/control/watchers/rescheduling.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"

namespace drover::control {

bool may_be_rescheduled(const state::AllocationRow& row, const schema::TaskGroup* group,
                        WallTime wall) {
    if (group == nullptr || !group->has_reschedule_policy()) return false;
    const schema::ReschedulePolicy& policy = group->reschedule_policy();
    if (policy.unlimited()) return true;
    const std::int64_t since = saturating_sub(wall.value(), policy.interval());
    const auto tracker = row.body.reschedule_tracker();
    const auto& events = tracker.events();
    const auto used = std::count_if(events.begin(), events.end(), [&](const auto& event) {
        return event.reschedule_time() > since;
    });
    return used < policy.attempts();
}

}  // namespace drover::control
