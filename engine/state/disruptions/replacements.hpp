// Says whether an allocation that has ended gets a replacement, and when its reschedule policy
// allows that. The scheduler places by these rules, and a quota keeps room by them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/state/types.hpp"

namespace drover::schema {
class ReschedulePolicy;
}

namespace drover::state {

// The description of a failed deployment has this text if the failure has reverted the job.
inline constexpr std::string_view rollback_mark = " - rolling back to job version ";

inline constexpr const char* stopped_for_update = "alloc is being updated due to job update";

// Whether the allocation ended unintentionally and was not replaced, so that its name must be
// refilled.
[[nodiscard]] bool is_missed(const AllocationRow& row);

// Whether `row` had the name after `other`. The order of placement decides, but a promoted canary
// follows the old version's allocation that it displaced, even if that was placed after it.
[[nodiscard]] bool held_name_later(const AllocationRow& row, const AllocationRow& other);

// Returns when its last task ended, or the time of its last change if no task ever did.
[[nodiscard]] WallTime fail_time_of(const AllocationRow& row);

// `ended` counts for an allocation that has not ended itself, such as one whose node is away.
[[nodiscard]] std::int64_t reschedule_delay(const AllocationRow& row,
                                            const schema::ReschedulePolicy& policy, WallTime ended);

struct RescheduleTime {
    WallTime at;
    bool eligible{};  // the policy has an attempt left
};
// Returns nothing if the allocation's group is never rescheduled.
[[nodiscard]] std::optional<RescheduleTime> next_reschedule_from(const AllocationRow& row,
                                                                 WallTime fail_time);

}  // namespace drover::state
