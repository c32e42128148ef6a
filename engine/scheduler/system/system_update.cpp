// How a system job gets from one version to the next: what is told, what is replaced and when, and
// which version a node gets while the new one is on trial.
#include <algorithm>
#include <utility>

#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/scheduler/reconcile/updates.hpp"
#include "engine/scheduler/system/system_run.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {

void SystemRun::look_at_outdated(const NodeReconciliation& result) {
    for (const auto& row : result.outdated) {
        const std::string group{row->body.task_group()};
        Outdated one{row, std::nullopt};
        const bool differs = row->job == nullptr || needs_replacement(row->job, job_, group);
        if (!differs) one.updated = updated(*row, shapes_.at(group));
        if (rollout_) rollout_->found_outdated(group, !one.updated && !must_leave(*row));
        outdated_.push_back(std::move(one));
    }
    if (rollout_) rollout_->begin(is_stopped());
    if (!is_running()) return;
    versions_ = {view_, job_};
    if (outdated_.empty()) return;
    std::set<Uuid> stopped;
    for (const Stop& stop : result.stops) stopped.insert(stop.allocation->id);
    disruptions_ = {view_, job_, state::Disruption::update, stopped};
}

// The new version excludes the allocation's node, which therefore cannot take a canary.
bool SystemRun::must_leave(const state::AllocationRow& row) {
    const GroupShape& shape = shapes_.at(std::string{row.body.task_group()});
    const state::NodePtr node = view_.node(row.node_id);
    return node && !(class_objection(shape, *node) + node_objection(shape, *node)).empty();
}

// Its replacement has the new version whatever the rollout allows, and awaits its health again.
bool SystemRun::repeats_step(const NodePlacement& placement) const {
    return placement.previous && placement.previous->body.job_version() == job_->version();
}

// Places the job on a node that lacks it. The replacement of an earlier version gets the new one
// only if the rollout can take it as one of its steps.
void SystemRun::fill(const NodePlacement& placement, schema::DesiredUpdates& desired) {
    const std::string& group = placement.group;
    const state::JobPtr kept = kept_version(placement);
    const bool is_step = kept && rollout_ && rollout_->may_replace(group);
    const auto placed_before = explanations_[group].placed();
    const bool is_settled = place(placement, source_of(is_step ? nullptr : kept, group));
    if (kept && !is_step && rollout_ && !rollout_->is_on_trial(group)) rollout_->count(group);
    if (explanations_[group].placed() == placed_before) {
        if (is_settled) desired.set_place(desired.place() - 1);  // the job excludes the node
        return;
    }
    if ((is_step || repeats_step(placement)) && rollout_) rollout_->replaced(group);
    if (placement.previous) disruptions_.force(placement.previous);
}

// Returns null for the current version.
state::JobPtr SystemRun::kept_version(const NodePlacement& placement) {
    const std::string& group = placement.group;
    if (!rollout_ || !rollout_->paces(group)) return nullptr;
    const bool is_halted = rollout_->is_halted(group);
    if (placement.previous) {
        auto kept = versions_.kept(*placement.previous,
                                   is_halted ? RolloutState::halted : RolloutState::busy);
        // Even a halted rollout would update it in place at once.
        if (kept && is_halted && !needs_replacement(kept, job_, group) &&
            updated(*placement.previous, shapes_.at(group)))
            return nullptr;
        if (kept || !rollout_->is_on_trial(group)) return kept;
    }
    // A new node gets the version before, and so does a node whose canary has ended.
    state::JobPtr before = is_halted ? version_before(group) : nullptr;
    // One that can be told of the new version would be, at once.
    return before != nullptr && needs_replacement(before, job_, group) ? before : nullptr;
}

Source SystemRun::source_of(state::JobPtr version, const std::string& group) {
    const schema::TaskGroup* const spec = state::indexed_group(version, group);
    if (spec == nullptr) return {job_, &shapes_.at(group), false};
    const std::pair key{version->version(), group};
    auto known = shapes_before_.find(key);
    if (known == shapes_before_.end()) {
        known = shapes_before_.emplace(key, shape_of(version, *spec, inputs_)).first;
        find_volumes(known->second, view_, {});
    }
    return {std::move(version), &known->second, false};
}

// The newest one that still runs somewhere, or else the newest that has proved itself.
state::JobPtr SystemRun::version_before(const std::string& group) const {
    state::JobPtr newest;
    const auto consider = [&](const state::JobPtr& job) {
        if (job == nullptr || job->version() >= job_->version()) return;
        if (newest == nullptr || job->version() > newest->version()) newest = job;
    };
    for (const auto& one : outdated_) {
        if (one.row->body.task_group() == group) consider(one.row->job);
    }
    if (newest != nullptr) return newest;
    for (const auto& version : view_.job_versions(key_)) {
        if (version->stable()) consider(version);
    }
    return newest;
}

// What runs of an older version is told of the new one where that is enough; else it is replaced on
// its own node, as many at a time as the group's update block says. A node without room for its
// replacement does not count: it would keep the others from theirs.
void SystemRun::update(NodeReconciliation& result) {
    count_recent_replacements();
    std::vector<state::AllocationPtr> destructive;
    for (auto& one : outdated_) {
        auto& desired = result.desired[std::string{one.row->body.task_group()}];
        if (one.updated) {
            update_in_place(std::move(*one.updated));
            desired.set_in_place_update(desired.in_place_update() + 1);
        } else {
            destructive.push_back(one.row);
        }
    }
    disruptions_.sort(destructive);
    for (const auto& row : destructive)
        replace(row, result.desired[std::string{row->body.task_group()}]);
}

void SystemRun::replace(const state::AllocationPtr& row, schema::DesiredUpdates& desired) {
    const std::string group{row->body.task_group()};
    const bool canary = rollout_ && rollout_->wants_canary(group) && !must_leave(*row);
    const bool has_budget = disruptions_.allows(*row);
    // Without a deployment, nothing else would evaluate the job when the budget is free again.
    if (!has_budget && !(rollout_ && rollout_->paces(group))) hold_back(group);
    if (!has_budget || (!canary && !may_replace(group))) {
        if (rollout_) rollout_->count(group);
        desired.set_ignore(desired.ignore() + 1);
        return;
    }
    replacing_.insert(row->id);
    const Source source{job_, &shapes_.at(group), canary};
    if (!place({row->node_id, group, std::string{row->body.name()}, row}, source)) {
        desired.set_ignore(desired.ignore() + 1);
        return;
    }
    disruptions_.force(row);
    desired.set_destructive_update(desired.destructive_update() + 1);
    if (canary) {
        desired.set_canary(desired.canary() + 1);
    } else {
        replaced_[group].emplace_back();
        if (rollout_) rollout_->replaced(group);
    }
}

// Evaluations also come for other reasons than the end of a stagger, and do not make it shorter.
void SystemRun::count_recent_replacements() {
    if (!is_running()) return;
    for (const auto& row : view_.allocations_of(key_)) {
        const auto shape = shapes_.find(row->body.task_group());
        if (shape == shapes_.end() || row->body.job_version() != job_->version()) continue;
        const Duration stagger{shape->second.group->update().stagger()};
        // A clock that was ahead has dated some allocations in the future.
        const Duration age = inputs_.wall - WallTime{row->body.create_time()};
        if (std::chrono::abs(age) >= stagger) continue;
        if (row->body.previous_allocation().empty()) continue;
        const auto previous = view_.allocation(state::to_uuid(row->body.previous_allocation()));
        const bool replaced_older =
            previous != nullptr && previous->body.job_version() != job_->version();
        if (replaced_older) replaced_[shape->first].push_back(std::max(age, Duration{}));
    }
}

bool SystemRun::may_replace(const std::string& name) {
    if (evaluation_.type() == "sysbatch") return true;
    const auto& group = *shapes_.at(name).group;
    if (!has_update(group)) return true;
    if (rollout_ && rollout_->paces(name)) return rollout_->may_replace(name);
    const std::vector<Duration>& ages = replaced_[name];
    if (std::ssize(ages) < group.update().max_parallel()) return true;
    hold_back(name, std::ranges::min(ages));
    return false;
}

void SystemRun::hold_back(const std::string& group, Duration elapsed) {
    const Duration rest = Duration{shapes_.at(group).group->update().stagger()} - elapsed;
    held_back_for_ = std::max(held_back_for_.value_or(Duration{}), rest);
}

// None where its node would not take it as it is now.
std::optional<schema::Allocation> SystemRun::updated(const state::AllocationRow& row,
                                                     const GroupShape& shape) const {
    auto told = told_of_version(row, shape, evaluation_, inputs_.wall);
    if (!may_stay(view_, row, shape, told)) return std::nullopt;
    return told;
}

// Its health is another question in another deployment.
void SystemRun::update_in_place(schema::Allocation copy) {
    if (rollout_) {
        const std::string deployment = rollout_->deployment_id();
        if (copy.deployment_id() != deployment) {
            copy.set_deployment_id(deployment);
            copy.clear_deployment_status();
        }
        rollout_->count(copy.task_group());
    }
    writer_.place(std::move(copy));
}

void SystemRun::join_rollout(schema::Allocation& placed, bool canary) {
    if (!rollout_) return;
    placed.set_deployment_id(rollout_->deployment_id());
    rollout_->count(placed.task_group());
    if (!canary) return;
    placed.mutable_deployment_status()->set_canary(true);
    rollout_->placed_canary(placed.task_group());
}

bool SystemRun::looks_again_already() const {
    for (const auto& other : view_.waiting_evaluations_of(key_)) {
        if (other->status() == "pending" && other->id() != evaluation_.id() &&
            other->triggered_by() == "rolling-update" &&
            other->wait_until() > inputs_.wall.value()) {
            return true;
        }
    }
    return false;
}

void SystemRun::look_again_after_stagger() {
    if (looks_again_already()) return;
    auto& next = *output_.add_created();
    next.set_id(Uuid::mint(inputs_.wall, ids_).raw());
    next.set_namespace_(key_.namespace_);
    next.set_priority(evaluation_.priority());
    next.set_type(evaluation_.type());
    next.set_triggered_by("rolling-update");
    next.set_job_id(key_.id);
    next.set_job_modify_index(job_->modify_index());
    next.set_previous_eval(evaluation_.id());
    next.set_status("pending");
    next.set_status_description("waits for the stagger of the rolling update");
    next.set_wait_until((inputs_.wall + *held_back_for_).value());
    next.set_create_time(inputs_.wall.value());
    next.set_modify_time(inputs_.wall.value());
    output_.mutable_evaluation()->set_next_eval(next.id());
}

}  // namespace drover::scheduler
