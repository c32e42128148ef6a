#include "engine/state/disruptions/replacements.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/placement_order.hpp"

namespace drover::state {
namespace {

bool is_enabled(const schema::ReschedulePolicy* policy) {
    return policy != nullptr && (policy->unlimited() || policy->attempts() > 0);
}

std::int64_t grown_delay(const schema::ReschedulePolicy& policy,
                         const schema::RescheduleTracker& tracker) {
    const auto& events = tracker.events();
    const int size = events.size();
    if (policy.delay_function() == "exponential") {
        return saturating_mul(events[size - 1].delay(), 2);
    }
    if (policy.delay_function() == "fibonacci" && size >= 2) {
        const std::int64_t last = events[size - 1].delay();
        const std::int64_t before = events[size - 2].delay();
        // The cap was reached and the delay started over: go on from there.
        if (before == policy.max_delay() && last == policy.delay()) return last;
        return saturating_add(last, before);
    }
    return policy.delay();
}

bool has_attempt_left(const AllocationRow& row, const schema::ReschedulePolicy& policy,
                      WallTime fail_time, std::int64_t delay) {
    if (policy.unlimited()) return true;
    if (policy.attempts() <= 0) return false;
    const auto tracker = row.body.reschedule_tracker();
    const auto& events = tracker.events();
    if (events.empty()) return true;
    const auto attempted =
        std::count_if(events.begin(), events.end(), [&](const schema::RescheduleEvent& event) {
            return fail_time.value() - event.reschedule_time() < policy.interval();
        });
    return attempted < policy.attempts() && delay < policy.interval();
}

// Also checks the state history, because a reconnecting client overwrites the status "lost".
bool was_lost(const AllocationRow& row) {
    const auto states = row.body.alloc_states();
    return row.client_status == ClientStatus::lost ||
           (!states.empty() && client_status_of(states.back()) == schema::ClientStatus::lost);
}

}  // namespace

bool is_missed(const AllocationRow& row) {
    if (!row.terminal() || !row.body.next_allocation().empty()) return false;
    // A plan may be committed in part, with the stop for an update but without its replacement.
    return !row.server_terminal() || row.body.desired_transition().migrate() || was_lost(row) ||
           row.desired_status == DesiredStatus::evict ||
           row.body.desired_description() == stopped_for_update;
}

bool held_name_later(const AllocationRow& row, const AllocationRow& other) {
    const auto was_displaced = [](const AllocationRow& old, const AllocationRow& by) {
        return old.server_terminal() && !is_missed(old) && old.body.next_allocation().empty() &&
               old.body.job_create_index() == by.body.job_create_index() &&
               old.body.job_version() < by.body.job_version();
    };
    return placement_order(other) <= placement_order(row) ? !was_displaced(row, other)
                                                          : was_displaced(other, row);
}

WallTime fail_time_of(const AllocationRow& row) {
    if (is_unhealthy_surge(row)) return WallTime{row.body.deployment_status().timestamp()};
    std::int64_t last = 0;
    for (const auto& task : row.body.task_states()) last = std::max(last, task.finished_at());
    return WallTime{last > 0 ? last : row.body.modify_time()};
}

std::int64_t reschedule_delay(const AllocationRow& row, const schema::ReschedulePolicy& policy,
                              WallTime ended) {
    const auto tracker = row.body.reschedule_tracker();
    if (tracker.events().empty()) return policy.delay();
    const std::int64_t delay = grown_delay(policy, tracker);
    if (delay < 0) return policy.delay();  // an earlier release stored a delay that had overflowed
    if (policy.max_delay() <= 0 || delay <= policy.max_delay()) return delay;
    // An allocation that lived longer than the cap has earned a fresh start.
    const std::int64_t rescheduled = tracker.events(tracker.events_size() - 1).reschedule_time();
    if (row.client_terminal()) ended = fail_time_of(row);
    const std::int64_t lived = ended.value() - rescheduled;
    return lived > policy.max_delay() ? policy.delay() : policy.max_delay();
}

std::optional<RescheduleTime> next_reschedule_from(const AllocationRow& row, WallTime fail_time) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    const auto* policy = group != nullptr ? &group->reschedule_policy() : nullptr;
    if (!is_enabled(policy) || fail_time.value() <= 0) return std::nullopt;
    const std::int64_t delay = reschedule_delay(row, *policy, fail_time);
    return RescheduleTime{fail_time + Duration{delay},
                          has_attempt_left(row, *policy, fail_time, delay)};
}

}  // namespace drover::state
