#include "engine/scheduler/reconcile/reschedule.hpp"

#include <algorithm>
#include <string>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {
namespace {

constexpr int unlimited_events_kept = 5;
constexpr std::uint32_t client_status_field = 0;

}  // namespace

const schema::TaskGroup* group_of(const state::AllocationRow& row) {
    return state::indexed_group(row.job, row.body.task_group());
}

const schema::ReschedulePolicy* reschedule_policy_of(const state::AllocationRow& row) {
    const auto* group = group_of(row);
    return group != nullptr && group->has_reschedule_policy() ? &group->reschedule_policy()
                                                              : nullptr;
}

std::optional<RescheduleTime> next_reschedule(const state::AllocationRow& row) {
    if (row.desired_status == state::DesiredStatus::stop && !last_reschedule_failed(row) &&
        !failed_in_drain(row)) {
        return std::nullopt;
    }
    // A batch allocation that somebody asked to be placed anew need not have failed.
    const bool asked = row.body.desired_transition().reschedule() && row.job != nullptr &&
                       row.job->type() == "batch";
    if (!asked && !state::is_unhealthy_surge(row) &&
        row.client_status != state::ClientStatus::failed &&
        row.client_status != state::ClientStatus::lost) {
        return std::nullopt;
    }
    return next_reschedule_from(row, fail_time_of(row));
}

bool failed_in_drain(const state::AllocationRow& row) {
    return row.client_status == state::ClientStatus::failed &&
           row.body.desired_transition().migrate_disable_placement();
}

bool last_reschedule_failed(const state::AllocationRow& row) {
    const std::string last = row.body.reschedule_tracker().last_reschedule();
    return !last.empty() && last != "ok";
}

schema::RescheduleTracker tracker_after(const state::AllocationRow& previous, WallTime now) {
    schema::RescheduleTracker tracker;
    const auto* policy = reschedule_policy_of(previous);
    const auto known = previous.body.reschedule_tracker();
    const auto& events = known.events();
    const bool limited = policy != nullptr && policy->attempts() > 0 && !policy->unlimited();
    for (int i = 0; i < events.size(); ++i) {
        const std::int64_t age = now.value() - events[i].reschedule_time();
        const bool keep =
            limited ? age <= policy->interval() : i >= events.size() - unlimited_events_kept;
        if (keep) *tracker.add_events() = events[i];
    }
    auto& event = *tracker.add_events();
    event.set_reschedule_time(now.value());
    event.set_prev_alloc_id(previous.id.raw());
    event.set_prev_node_id(previous.node_id.raw());
    const WallTime ended = last_unknown(previous).value_or(fail_time_of(previous));
    event.set_delay(policy == nullptr ? 0 : state::reschedule_delay(previous, *policy, ended));
    tracker.set_last_reschedule("ok");
    return tracker;
}

std::optional<WallTime> last_unknown(const state::AllocationRow& row) {
    std::optional<WallTime> since;
    for (const auto& state : row.body.alloc_states()) {
        if (state.field() != client_status_field) continue;
        since = state.value() == "unknown" ? std::optional{WallTime{state.time()}} : std::nullopt;
    }
    return since;
}

}  // namespace drover::scheduler
