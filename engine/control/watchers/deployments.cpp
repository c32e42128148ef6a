// See deployments.hpp.
#include "engine/control/watchers/deployments.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/watchers/lack_of_room.hpp"
#include "engine/control/watchers/rescheduling.hpp"
#include "engine/control/watchers/rollback.hpp"
#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/scheduler/reconcile/holders.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/scheduler/reconcile/successors.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/budget_waits.hpp"
#include "engine/state/rules/future_times.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"

namespace drover::control {
namespace {

using Rows = std::vector<state::AllocationPtr>;
// A job may have as many groups as allocations: each group looks at its own.
using RowsByGroup = std::map<std::string, Rows, std::less<>>;

RowsByGroup by_group(const Rows& rows) {
    RowsByGroup groups;
    for (const state::AllocationPtr& row : rows) {
        const std::string_view name = row->body.task_group();
        auto group = groups.find(name);
        if (group == groups.end()) group = groups.emplace(name, Rows{}).first;
        group->second.push_back(row);
    }
    return groups;
}

// Every look passes over all allocations of the deployment, and asks for an evaluation that does so
// once more. (Semantics 4.3: the evaluations of a job are batched for a second.)
constexpr Duration rest_between_looks = std::chrono::seconds{1};
// The end of a wait for room, or the correction of a clock, changes no row of the deployment.
constexpr Duration poll_interval = std::chrono::seconds{5};

bool is_healthy(const state::AllocationRow& row) { return row.body.deployment_status().healthy(); }

bool is_unhealthy(const state::AllocationRow& row) {
    return row.body.deployment_status().has_healthy() && !is_healthy(row);
}

const schema::DeploymentState* group_of(const schema::Deployment& deployment,
                                        std::string_view name) {
    return state::row_of_group(deployment.task_groups(), name);
}

bool awaits_promotion(const schema::DeploymentState& group) {
    return group.desired_canaries() > 0 && !group.promoted();
}

// By names: one that is out of reach and the one that stands in for it are one.
template <class Counts>
int healthy_names(const RowsByGroup& groups, const std::string& group, const Counts& counts) {
    const auto found = groups.find(group);
    if (found == groups.end()) return 0;
    Rows rows = found->second;
    std::erase_if(rows, [&](const auto& row) { return !is_healthy(*row) || !counts(*row); });
    return static_cast<int>(scheduler::count_names(rows));
}

int healthy_count(const RowsByGroup& rows, const std::string& group) {
    return healthy_names(rows, group, [](const auto& row) { return !row.terminal(); });
}

// An allocation that was updated in place is healthy too, but cannot stand in for a canary.
int healthy_canaries(const RowsByGroup& rows, const schema::DeploymentState& group) {
    const std::set<std::string_view> canaries{group.placed_canaries().begin(),
                                              group.placed_canaries().end()};
    return healthy_names(rows, group.group(), [&](const auto& row) {
        return !row.terminal() && canaries.contains(row.body.id());
    });
}

bool promotes_itself(const schema::Deployment& deployment) {
    const auto& groups = deployment.task_groups();
    return std::ranges::any_of(groups, awaits_promotion) &&
           std::ranges::all_of(groups, [](const auto& group) {
               return group.desired_canaries() == 0 || group.auto_promote();
           });
}

// A promotion stops the old version, so a canary that was healthy once is not enough.
RowsByGroup serving_by_group(const state::StateView& view, Rows rows) {
    std::erase_if(rows, [&](const auto& row) {
        return !state::serves(view.tables(), *row) && !state::is_paused(*row);
    });
    return by_group(rows);
}

// A replacement may have joined beyond the desired total, and the deployment awaits it too.
bool has_unhealthy_member(const schema::DeploymentState& group, const RowsByGroup& rows) {
    const auto found = rows.find(group.group());
    return !awaits_promotion(group) && found != rows.end() &&
           std::ranges::any_of(found->second, [](const state::AllocationPtr& row) {
               return is_unhealthy(*row) && !row->terminal() && row->job->type() == "service" &&
                      row->client_status != state::ClientStatus::unknown &&
                      !state::is_surge(*row) && !row->body.deployment_status().canary();
           });
}

bool is_done(const schema::DeploymentState& group, const RowsByGroup& rows) {
    return !awaits_promotion(group) && !has_unhealthy_member(group, rows) &&
           healthy_count(rows, group.group()) >= group.desired_total();
}

std::optional<WallTime> progress_deadline(const schema::Deployment& deployment,
                                          const RowsByGroup& rows) {
    std::optional<WallTime> earliest;
    for (const auto& group : deployment.task_groups()) {
        if (group.require_progress_by() == 0 || is_done(group, rows)) continue;
        const WallTime at{group.require_progress_by()};
        if (!earliest || at < *earliest) earliest = at;
    }
    return earliest;
}

// A step of an awaited drain or restart gives each unfinished group its own time again.
Instant extended_deadline(const schema::Deployment& deployment, const RowsByGroup& rows,
                          std::optional<Instant> step_at, Moment moment) {
    if (!step_at) return moment.now;
    Instant earliest = Instant::max();
    for (const auto& group : deployment.task_groups()) {
        if (group.require_progress_by() == 0 || is_done(group, rows)) continue;
        const WallTime own{group.require_progress_by()};
        const Duration allowed{group.progress_deadline()};
        // A deadline that is further away than the group allows comes from a wrong clock.
        const bool has_time = own > moment.wall && own - moment.wall <= allowed;
        earliest = std::min(earliest, std::max(saturating_add(*step_at, allowed),
                                               has_time ? moment.now + (own - moment.wall)
                                                        : moment.now));
    }
    return earliest;
}

struct Verdict {
    bool fails = false;
    bool roll_back = false;
};

// The group waits for this allocation, which will neither become healthy nor be replaced.
bool is_dead_end(const state::AllocationRow& row, const schema::DeploymentState& group,
                 WallTime wall) {
    if (!row.job || row.job->type() != "service" || row.server_terminal() ||
        !row.body.next_allocation().empty())
        return false;
    if (row.client_status == state::ClientStatus::running) return is_unhealthy(row);
    // Past health is enough to end a deployment, but not to promote a canary.
    if (is_healthy(row) && !(awaits_promotion(group) && group.auto_promote())) return false;
    if (row.client_status != state::ClientStatus::failed) return false;
    // The attempts count at the time of the failure, so waiting brings no new one.
    const auto next =
        scheduler::next_reschedule_from(row, std::min(scheduler::fail_time_of(row), wall));
    return !next || !next->eligible;
}

bool has_dead_end(const RowsByGroup& rows, const schema::DeploymentState& group, WallTime wall) {
    const auto found = rows.find(group.group());
    return found != rows.end() && std::ranges::any_of(found->second, [&](const auto& row) {
        return is_dead_end(*row, group, wall);
    });
}

// Judged when the progress deadline has passed.
Verdict judge_progress(const state::StateView& view, const schema::Deployment& deployment,
                       const Rows& all, WallTime wall) {
    const RowsByGroup rows = by_group(all), serving = serving_by_group(view, all);
    Verdict verdict;
    for (const auto& group : deployment.task_groups()) {
        const int wanted =
            awaits_promotion(group) ? group.desired_canaries() : group.desired_total();
        const auto ever = [](const state::AllocationRow&) { return true; };
        const int healthy = awaits_promotion(group) ? healthy_canaries(rows, group)
                                                    : healthy_count(rows, group.group());
        // Canaries that are healthy and do not serve would hold up their promotion for ever.
        const bool has_relapsed = awaits_promotion(group) && promotes_itself(deployment) &&
                                  healthy >= wanted && healthy_canaries(serving, group) < wanted;
        const bool is_stuck = has_relapsed || has_unhealthy_member(group, rows) ||
                              (healthy < wanted && has_dead_end(rows, group, wall));
        if (!is_stuck && healthy_names(rows, group.group(), ever) >= wanted) continue;
        if (healthy < wanted && healthy_count(rows, group.group()) >= wanted)
            SOMETIMES("control.dead_canary_beside_healthy_member");
        verdict.fails = true;
        verdict.roll_back = verdict.roll_back || group.auto_revert();
    }
    return verdict;
}

// Unhealthy allocations that nobody can make up for fail the deployment before its deadline.
Verdict judge_allocations(const schema::Deployment& deployment, const Rows& rows, WallTime wall) {
    Verdict verdict;
    for (const state::AllocationPtr& row : rows) {
        if (!is_unhealthy(*row)) continue;
        const auto* group = group_of(deployment, row->body.task_group());
        if (group == nullptr) continue;
        const auto* placed_for = state::indexed_group(row->job, row->body.task_group());
        if (group->progress_deadline() > 0 && may_be_rescheduled(*row, placed_for, wall)) continue;
        verdict.fails = true;
        verdict.roll_back = verdict.roll_back || group->auto_revert();
    }
    return verdict;
}

// One that had proved itself may fail before the others have, and one whose client could not even
// begin is judged by nobody.
bool has_failed(const state::AllocationRow& row) {
    return is_unhealthy(row) || row.client_status == state::ClientStatus::failed;
}

Rows replaceable(const state::StateView& view, const Rows& rows) {
    Rows found;
    for (const state::AllocationPtr& row : rows) {
        if (has_failed(*row) && !row->body.desired_transition().reschedule() &&
            !row->server_terminal() && !scheduler::has_successor(view, *row)) {
            found.push_back(row);
        }
    }
    return found;
}

bool may_be_promoted(const state::StateView& view, const schema::Deployment& deployment,
                     const Rows& rows) {
    if (!promotes_itself(deployment)) return false;
    const RowsByGroup serving = serving_by_group(view, rows);
    return std::ranges::all_of(deployment.task_groups(), [&](const auto& group) {
        return group.placed_canaries_size() >= group.desired_canaries() &&
               healthy_canaries(serving, group) >= group.desired_canaries();
    });
}

// Whether an evaluation of the job has seen the state of this index, or will. The search begins
// with the newest ones, which come last: there may be thousands.
bool was_looked_at(const state::StateView& view, const state::JobKey& job, std::uint64_t index) {
    const auto evaluations = view.evaluations_of(job);
    if (evaluations.empty()) return false;
    const auto first = evaluations.first();
    auto at = evaluations.past();
    do {
        at.previous();
        const state::EvaluationPtr& one = at.row();
        const std::uint64_t seen =
            one->snapshot_index() != 0 ? one->snapshot_index() : one->create_index();
        // A restore on new servers caps all indexes at its own, so their order is lost.
        const bool is_capped =
            one->status() != "pending" &&
            one->modify_index() == view.table_index(state::Table::restoration_pieces);
        if (one->status() != "canceled" && !is_capped && seen >= index) return true;
    } while (at.key() != first.key());
    return false;
}

bool has_news(const state::StateView& view, const state::JobKey& job, const Rows& rows,
              std::uint64_t budget_allowed_at) {
    std::uint64_t newest = budget_allowed_at;
    for (const state::AllocationPtr& row : rows) {
        if (!is_healthy(*row)) continue;
        // Below level 6, the verdict has no index in a group that the deployment does not count.
        const std::uint64_t judged_at = row->body.deployment_status().modify_index();
        newest = std::max(newest, judged_at != 0 ? judged_at : row->body.modify_index());
    }
    return newest != 0 && !was_looked_at(view, job, newest);
}

EntryPtr failure(const schema::Deployment& deployment, const state::StateView& view,
                 const std::string& reason, bool roll_back, const Mint& mint) {
    auto entry = new_entry(mint);
    fill_failure(*entry->mutable_change_deployment(), view, deployment, reason, roll_back, mint);
    seal(*entry);
    return entry;
}

EntryPtr replacement(const schema::Deployment& deployment, const schema::Job& job, const Rows& rows,
                     const Mint& mint) {
    auto entry = new_entry(mint);
    auto& body = *entry->mutable_transition_allocations();
    for (const state::AllocationPtr& row : rows) {
        auto& one = *body.add_transitions();
        one.set_allocation_id(row->id.raw());
        one.mutable_transition()->set_reschedule(true);
    }
    *body.add_evaluations() = deployment_evaluation(deployment, job, mint);
    seal(*entry);
    return entry;
}

EntryPtr promotion(const schema::Deployment& deployment, const schema::Job& job, const Mint& mint) {
    auto entry = new_entry(mint);
    auto& body = *entry->mutable_change_deployment();
    body.set_deployment_id(deployment.id());
    body.set_promote_all(true);
    *body.mutable_evaluation() = deployment_evaluation(deployment, job, mint);
    seal(*entry);
    return entry;
}

EntryPtr next_batch(const schema::Deployment& deployment, const schema::Job& job,
                    const Mint& mint) {
    auto entry = new_entry(mint);
    *entry->mutable_upsert_evaluations()->add_evaluations() =
        deployment_evaluation(deployment, job, mint);
    seal(*entry);
    return entry;
}

}  // namespace

void Deployments::take_over(const state::StateView& view) {
    for (const state::DeploymentPtr& deployment : view.deployments()) {
        if (is_active(*deployment)) dirty_.insert(state::to_uuid(deployment->id()));
    }
}

void Deployments::changed(const state::Changes& changes) {
    for (const auto& deployment : changes.of<state::Deployments>()) {
        dirty_.insert(state::to_uuid(deployment->id()));
    }
    for (const auto& row : changes.of<state::Allocations>()) {
        if (!row->body.deployment_id().empty()) {
            dirty_.insert(state::to_uuid(row->body.deployment_id()));
        }
        if (updating_.empty()) continue;
        const auto update = updating_.find(state::job_of(*row));
        if (update != updating_.end()) dirty_.insert(update->second);
    }
}

std::optional<Uuid> Deployments::end_flight(const Uuid& request) {
    const auto flight = flights_.find(request);
    if (flight == flights_.end()) return std::nullopt;
    const Uuid id = flight->second;
    flights_.erase(flight);
    const auto watch = watches_.find(id);
    if (watch == watches_.end()) return std::nullopt;
    watch->second.in_flight = false;
    return id;
}

void Deployments::applied(const Uuid& request) {
    if (const auto id = end_flight(request)) dirty_.insert(*id);
}

void Deployments::refused(const Uuid& request, Instant now) {
    if (const auto id = end_flight(request)) look_again(*id, now + std::chrono::seconds{1});
}

void Deployments::look_again(const Uuid& id, std::optional<Instant> at) {
    Watch& watch = watches_[id];
    if (watch.look_again) timers_.erase({*watch.look_again, id});
    watch.look_again = at;
    if (at) timers_.insert({*at, id});
}

std::vector<EntryPtr> Deployments::work(const state::StateView& applied, Moment moment,
                                        Prng& prng) {
    while (!timers_.empty() && timers_.begin()->first <= moment.now) {
        const Uuid id = timers_.begin()->second;
        look_again(id, std::nullopt);
        dirty_.insert(id);
    }
    std::vector<EntryPtr> entries;
    for (const Uuid& id : std::exchange(dirty_, {})) {
        const state::DeploymentPtr deployment = applied.deployment(id);
        look_again(id, std::nullopt);
        if (!deployment || !is_active(*deployment)) {
            const auto update = updating_.find(watches_[id].job);
            if (update != updating_.end() && update->second == id) updating_.erase(update);
            watches_.erase(id);
            continue;
        }
        Watch& watch = watches_[id];
        if (watch.in_flight) {
            SOMETIMES("control.deployment_change_in_flight");
            continue;
        }
        if (watch.rests_until && *watch.rests_until > moment.now) {
            SOMETIMES("control.deployment_changes_batched");
            look_again(id, watch.rests_until);
            continue;
        }
        watch.rests_until = moment.now + rest_between_looks;
        const Mint mint{moment.wall, prng};
        if (EntryPtr entry = examine(*deployment, watch, applied, moment, mint)) {
            watch.in_flight = true;
            flights_[state::to_uuid(entry->request_id())] = id;
            entries.push_back(std::move(entry));
        }
    }
    return entries;
}

// While a deployment waits for a drain or a restart, each step of these counts as its progress.
void Deployments::note_awaited(const Rows& users, Watch& watch, Instant now) {
    std::vector<std::string> awaited;
    for (const state::AllocationPtr& row : users) {
        awaited.emplace_back(row->body.name());
        if (row->job->type() == "system") awaited.back() += row->node_id.raw();
    }
    if (watch.awaited == awaited) return;
    // An instance in a crash loop goes down and comes up for ever, which is no progress.
    if (!watch.awaited_steps.emplace(std::exchange(watch.awaited, awaited), awaited).second) return;
    SOMETIMES("control.deployment_awaits_budget");
    watch.awaited_step_at = now;
}

// A deadline that a wrong clock has put far into the future passes once this leader has seen no
// progress for as long as the job allows.
std::optional<Instant> Deployments::progress_due(const schema::Deployment& deployment,
                                                 WallTime deadline, Watch& watch, Moment moment) {
    if (deadline <= moment.wall) return std::nullopt;
    std::pair<WallTime, std::int64_t> progress{deadline, 0};
    Duration allowed{};
    for (const auto& group : deployment.task_groups()) {
        progress.second += group.healthy_allocs();
        allowed = std::max(allowed, Duration{group.progress_deadline()});
    }
    if (std::exchange(watch.progress, progress) != progress) {
        watch.progress_seen = moment.now;
        watch.awaited_steps.clear();
    }
    const Instant stored = saturating_add(moment.now, deadline - moment.wall);
    if (allowed <= Duration::zero()) return stored;
    const Instant latest = saturating_add(watch.progress_seen, allowed);
    // This leader's own clock may be the wrong one, and its correction wakes no timer.
    if (latest > moment.now && stored > saturating_add(latest, Duration{std::chrono::minutes{1}}))
        return std::min(latest, moment.now + poll_interval);
    if (latest > moment.now) return std::min(stored, latest);
    if (state::is_in_future(deadline, moment.wall)) return std::nullopt;
    return stored;
}

EntryPtr Deployments::examine(const schema::Deployment& deployment, Watch& watch,
                              const state::StateView& view, Moment moment, const Mint& mint) {
    const state::JobKey key{deployment.namespace_(), deployment.job_id()};
    const state::JobPtr job = view.job(key);
    const Uuid id = state::to_uuid(deployment.id());
    // A blocked deployment is complete here, and the region gateway ends it.
    if (!job || deployment.status() == "blocked") return nullptr;
    const Rows rows = view.allocations_by_deployment(id);
    const RowsByGroup groups = by_group(rows);
    const bool paused = deployment.status() == "paused" || deployment.status() == "pending";
    if (job->version() > 0 && job->version() == deployment.job_version()) {
        watch.job = key;
        updating_[key] = id;
        const state::UpdateWaits waits = state::update_waits(view, job, deployment);
        if (std::exchange(watch.budget_use, waits.use) != waits.use || watch.budget_allowed_at == 0)
            watch.budget_allowed_at = waits.allowed_at;
        note_awaited(waits.users, watch, moment.now);
    }
    Verdict verdict;
    if (const auto deadline = progress_deadline(deployment, groups); deadline && !paused) {
        if (const auto due = progress_due(deployment, *deadline, watch, moment)) {
            look_again(id, due);
        } else if (const auto until =
                       extended_deadline(deployment, groups, watch.awaited_step_at, moment);
                   until > moment.now) {
            look_again(id, until);
        } else if (const auto left = time_left_after_wait(view, deployment, rows, moment.wall)) {
            look_again(id, saturating_add(moment.now, *left));
        } else {
            watch.deadline_was_hit = true;  // also where all is well and a promotion is awaited
            SOMETIMES("control.progress_deadline_passes");
            verdict = judge_progress(view, deployment, rows, moment.wall);
        }
    }
    auto room = RoomVerdict::fails;
    if (verdict.fails) room = judge_lack_of_room(view, *job, deployment, rows, verdict.roll_back);
    if (room == RoomVerdict::resumes) {
        SOMETIMES("control.deployment_lacks_room");
        return failure(deployment, view, scheduler::failed_for_lack_of_room, false, mint);
    }
    if (room == RoomVerdict::keeps_going) {
        look_again(id, moment.now + poll_interval);
        verdict = {};
    }
    if (!verdict.fails) verdict = judge_allocations(deployment, rows, moment.wall);
    if (verdict.fails) {
        SOMETIMES("control.deployment_fails");
        const char* reason = watch.deadline_was_hit ? "Failed due to progress deadline"
                                                    : "Failed due to unhealthy allocations";
        return failure(deployment, view, reason, verdict.roll_back, mint);
    }
    if (const Rows found = replaceable(view, rows); !found.empty()) {
        SOMETIMES("control.deployment_replaces_failure");
        return replacement(deployment, *job, found, mint);
    }
    if (paused) {
        SOMETIMES("control.deployment_paused");
        return nullptr;
    }
    if (may_be_promoted(view, deployment, rows)) {
        SOMETIMES("control.canaries_promote_themselves");
        return promotion(deployment, *job, mint);
    }
    if (has_news(view, key, rows, watch.budget_allowed_at))
        return next_batch(deployment, *job, mint);
    return nullptr;
}

std::optional<Instant> Deployments::next_deadline() const {
    if (timers_.empty()) return std::nullopt;
    return timers_.begin()->first;
}

}  // namespace drover::control
