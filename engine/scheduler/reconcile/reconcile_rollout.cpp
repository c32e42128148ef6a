// The second half of reconciling one group: placements, replacements, the deployment, and
// allocations on disconnected or reconnecting nodes.
#include <algorithm>
#include <utility>

#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/reconcile_run.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/objects/statuses.hpp"

namespace drover::scheduler {

void GroupRun::place_all(std::vector<Placement> place) {
    desired_.set_place(desired_.place() + place.size());
    limit_ -= std::min(place.size(), limit_);
    std::move(place.begin(), place.end(), std::back_inserter(placements_));
    for (const auto& [id, row] : reschedule_now_) {
        if (row->client_status == state::ClientStatus::unknown || row->server_terminal()) continue;
        desired_.set_stop(desired_.stop() + 1);
    }
}

// A deployment that is paused, failed or waiting for canaries rolls nothing out. Lost allocations
// are still replaced, and so are failed ones unless the deployment caused the failure.
void GroupRun::place_what_a_halted_deployment_allows(std::vector<Placement> place) {
    for (auto& placement : place) {
        job_.result.withholds = job_.result.withholds || placement.previous == nullptr;
        if (placement.previous == nullptr) continue;
        const auto& before = placement.previous->body;
        const bool blamed = placement.reschedule && job_.failed && job_.result.current &&
                            before.deployment_id() == job_.result.current->id() &&
                            !before.deployment_status().healthy();
        job_.result.withholds = job_.result.withholds || blamed;
        if (blamed) continue;
        desired_.set_place(desired_.place() + 1);
        if (placement.reschedule) desired_.set_stop(desired_.stop() + 1);
        placements_.push_back(std::move(placement));
    }
}

// A replacement gets the new version only if the rollout can take it as one of its steps.
void GroupRun::choose_versions(bool is_halted) {
    const auto& current = job_.result.current;
    const auto& latest = job_.inputs.deployment;
    const bool is_rolled_out = latest &&
                               status_of(*latest) == schema::DeploymentStatus::successful &&
                               latest->job_version() == job_.inputs.job->version() &&
                               latest->job_create_index() == job_.inputs.job->create_index();
    const bool is_paced = has_update(group_) && (current ? is_active(*current) : !is_rolled_out);
    if (job_.inputs.batch || placements_.empty() || (!is_halted && !is_paced)) return;
    const RolloutState rollout = is_halted ? RolloutState::halted : RolloutState::busy;
    // A version that has lacked room must not keep a replacement waiting.
    std::size_t steps = is_halted || job_.result.resumes ? 0 : free_steps();
    for (Placement& one : placements_) {
        if (one.previous != nullptr && !one.canary) {
            one.kept_version = job_.versions.kept(*one.previous, rollout);
        }
        if (one.kept_version == nullptr && steps > 0) --steps;
    }
    for (Placement& one : placements_) {
        if (one.kept_version == nullptr) continue;
        replaces_outdated_ = true;
        if (!existing_ && classes_.migrate.contains(one.previous->id))
            state_.set_desired_total(state_.desired_total() + 1);
        if (steps == 0) continue;
        --steps;
        one.earlier_version = std::exchange(one.kept_version, nullptr);
    }
    if (!destructive_.empty()) limit_ = std::min(limit_, steps);
}

void GroupRun::replace_updated() {
    for (const Placement& one : placements_) {
        if (one.previous != nullptr) job_.budget.force(one.previous);
    }
    auto turns = in_name_order(destructive_);
    surge_updates(turns);
    job_.budget.sort(turns);
    std::size_t replaced = 0;
    for (; replaced < std::min(turns.size(), limit_); ++replaced) {
        if (!job_.budget.take(turns[replaced])) break;
        Placement placement = replacement_of(turns[replaced]);
        placement.destructive = true;
        job_.result.destructive.push_back(std::move(placement));
    }
    limit_ -= replaced;
    desired_.set_destructive_update(desired_.destructive_update() + replaced);
    desired_.set_ignore(desired_.ignore() + destructive_.size() - desired_.destructive_update());
}

// Each duplicate is replaced by an allocation with an unused name.
void GroupRun::replace_duplicates() {
    for (const auto& [id, row] : duplicates_) {
        if (limit_ == 0) return;
        --limit_;
        Placement placement = replacement_of(row);
        placement.name = names_.next(1).front();
        placement.destructive = true;
        desired_.set_destructive_update(desired_.destructive_update() + 1);
        job_.result.destructive.push_back(std::move(placement));
    }
}

void GroupRun::migrate() {
    desired_.set_migrate(classes_.migrate.size());
    for (const auto& row : in_name_order(classes_.migrate)) {
        job_.result.stops.push_back({row, stopped_for_migration, {}, {}});
        const auto transition = row->body.desired_transition();
        const bool only_stops = job_.inputs.batch &&
                                (transition.reschedule() || transition.migrate_disable_placement());
        if (!only_stops) placements_.push_back(replacement_of(row));
    }
}

void GroupRun::create_deployment() {
    auto& result = job_.result;
    if (job_.inputs.batch || existing_ || !has_update(group_) || state_.desired_total() == 0)
        return;
    const bool updating = !destructive_.empty() || !in_place_.empty() || replaces_outdated_;
    const bool had_running = std::any_of(all_.begin(), all_.end(), [&](const auto& entry) {
        return of_this_version(*entry.second);
    });
    const bool goes_on = result.resumes && placed_ > 0;
    if (had_running && !updating && !job_.awaits_turn && !goes_on) return;
    if (result.current && !result.create) return;
    if (!result.current) {
        const auto& inputs = job_.inputs;
        result.current =
            new_deployment(*inputs.job, inputs.key, inputs.priority, inputs.now, job_.prng);
        result.create = true;
    }
    // If old allocations are running, the progress deadline starts now, even if nothing can be
    // placed, or if they fail before their update in place is applied.
    const bool has_old = !destructive_.empty() || (!in_place_.empty() && !job_.awaits_turn);
    if (has_old && state_.progress_deadline() > 0) {
        state_.set_require_progress_by(
            saturating_add(job_.inputs.now.value(), state_.progress_deadline()));
    }
    // The deployment also awaits the replacements that migrate now or are placed later.
    AllocationSet untouched = without(without(untainted_, destructive_), in_place_);
    std::erase_if(untouched, [](const auto& one) {
        const auto next = next_reschedule(*one.second);
        return next && next->eligible;
    });
    const auto awaited = static_cast<std::int32_t>(count_ - std::min(untouched.size(), count_));
    state_.set_desired_total(std::max(state_.desired_total(), awaited));
    *result.current->add_task_groups() = state_;
}

bool GroupRun::is_complete() const {
    // A group that awaited its clients has missed the deployment, so no evaluation would follow
    // when its placements are healthy.
    const bool has_missed_it = !existing_ && has_update(group_);
    const bool places = placed_ > 0 || !classes_.migrate.empty() || !reschedule_now_.empty();
    const bool idle = destructive_.empty() && in_place_.empty() && (!places || has_missed_it) &&
                      !awaits_clients() &&

                      reschedule_later_.empty() && !requires_canaries_;
    if (!idle || !job_.result.current) return false;
    if (!existing_) return true;
    const auto healthy = std::count_if(untainted_.begin(), untainted_.end(), [&](const auto& one) {
        return one.second->body.deployment_id() == job_.result.current->id() &&
               one.second->body.deployment_status().healthy();
    });
    // A replacement may have joined beyond the desired total, so the count alone is not enough.
    const bool awaits_verdict = std::ranges::any_of(untainted_, [&](const auto& one) {
        const state::AllocationRow& row = *one.second;
        return row.body.deployment_id() == job_.result.current->id() && !row.terminal() &&
               row.client_status != state::ClientStatus::unknown &&
               !row.body.deployment_status().healthy();
    });
    const auto wanted =
        std::min<std::size_t>(static_cast<std::size_t>(state_.desired_total()), count_);
    if (static_cast<std::size_t>(healthy) < wanted) return false;
    if (awaits_verdict) {
        SOMETIMES("scheduler.deployment_awaits_late_member");
        return false;
    }
    return state_.desired_canaries() == 0 || state_.promoted();
}

// Handles allocations whose node has reconnected. They are not replaced before their client has
// reported their status.
void GroupRun::take_in_returned() {
    for (const auto& [id, row] : classes_.reconnecting) {
        if (row->client_status == state::ClientStatus::failed) {
            SOMETIMES("scheduler.returned_allocation_failed");
            classes_.untainted.emplace(id, row);
            continue;
        }
        untainted_.emplace(id, row);
        if (row->client_status != state::ClientStatus::running) continue;
        desired_.set_reconnect(desired_.reconnect() + 1);
        job_.result.notes[id] = {row, "running", std::string{row->body.client_description()}, {}};
    }
}

void GroupRun::note_unknown(const state::AllocationPtr& row) {
    constexpr const char* why = "alloc is unknown since its node is disconnected";
    job_.result.notes[row->id] = {row, "unknown", why, {}};
    desired_.set_disconnect(desired_.disconnect() + 1);
    const Duration limit = lost_after(*row);
    if (limit > Duration::zero()) unknown_later_.push_back({row, job_.inputs.now + limit});
}

void GroupRun::take_in_disconnecting() {
    RescheduleInputs inputs;
    inputs.batch = job_.inputs.batch;
    inputs.disconnecting = true;
    inputs.now = job_.inputs.now;
    inputs.evaluation_id = job_.inputs.evaluation_id;
    auto found = reschedule(classes_.disconnecting, inputs);
    reschedule_now_ = together(std::move(reschedule_now_), found.now);
    reschedule_later_.insert(reschedule_later_.end(), found.later.begin(), found.later.end());
    untainted_ = together(std::move(untainted_), without(classes_.disconnecting, found.now));
    for (const auto& [id, row] : classes_.disconnecting) note_unknown(row);
}

}  // namespace drover::scheduler
