#include "engine/state/disruptions/disruption_budget.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/state/view.hpp"

namespace drover::state {
namespace {

// One plan may place a canary and a replacement with the same name. The one stopped last counts.
std::pair<std::uint64_t, std::uint64_t> age_order(const AllocationRow& row) {
    return {row.body.create_index(), row.body.alloc_modify_index()};
}

}  // namespace

std::int64_t disruption_limit(const schema::TaskGroup& group, Disruption kind) {
    if (kind == Disruption::drain) return group.migrate().max_parallel();
    if (group.update().max_parallel() > 0) return group.update().max_parallel();
    return kind == Disruption::restart ? 1 : std::numeric_limits<std::int64_t>::max();
}

bool holds_restart_slot(const AllocationRow& row) {
    return row.body.restart_wish() != 0 && row.body.restart_wish() == row.body.restart_granted();
}

DisruptionBudget::DisruptionBudget(const StateView& view, JobPtr job, Disruption kind,
                                   const std::set<Uuid>& stopped)
    : job_{std::move(job)},
      kind_{kind},
      is_system_{type_of(*job_) == schema::JobType::system},
      trusts_past_health_{kind == Disruption::restart && view.feature_level() < serving_level} {
    // At feature level 1, a system job has no deployments, and only its stagger paces an update.
    if (is_system_ ? view.feature_level() < system_jobs_level
                   : type_of(*job_) != schema::JobType::service)
        return;
    std::map<InstanceId, AllocationPtr> ended;  // the newest one of each instance
    for (const AllocationPtr& row : view.allocations_of(key_of(*job_))) {
        if (row->body.job_create_index() != job_->create_index() || is_surge(*row)) continue;
        if (row->terminal() || stopped.contains(row->id)) {
            if (!row->body.next_allocation().empty() || is_extra(*row)) continue;
            AllocationPtr& newest = ended[id_of(*row)];
            if (newest && age_order(*row) <= age_order(*newest)) continue;
            if (newest && newest->body.create_index() == row->body.create_index())
                SOMETIMES("state.namesakes_of_one_plan_ended");
            newest = row;
        } else if (row->client_status != ClientStatus::unknown) {
            // A healthy canary counts, because a promotion can put it in service at any moment.
            if (!is_extra(*row) || row->body.deployment_status().healthy())
                lower(row, availability_of(view, *row));
        } else if (kind_ == Disruption::drain && !is_extra(*row)) {
            ended[id_of(*row)] = row;  // it may not be replaced, so it explains a missing instance
        }
    }
    for (const auto& [id, row] : ended) {
        if (leaves_gap(*row, row->server_terminal() || stopped.contains(row->id))) add_gap(row);
    }
    if (kind_ == Disruption::drain && !is_system_) add_missing(ended);
}

// A drain repairs nothing, so it must leave `count - max_parallel` instances whatever took the
// rest.
void DisruptionBudget::add_missing(const std::map<InstanceId, AllocationPtr>& ended) {
    for (const auto& [id, row] : ended) {
        const bool was_desired =
            !row->server_terminal() || row->client_status == ClientStatus::lost;
        if (was_desired) add_gap(row);
    }
    for (auto& [name, group] : groups_) {
        if (const schema::TaskGroup* const spec = indexed_group(job_, name))
            group.down += std::max<std::int64_t>(
                spec->count() - (std::ssize(group.instances) - group.canaries), 0);
    }
}

DisruptionBudget::Availability DisruptionBudget::availability_of(const StateView& view,
                                                                 const AllocationRow& row) const {
    if (!trusts_past_health_ && !serves(view.tables(), row)) return Availability::down;
    if (holds_restart_slot(row) || row.body.desired_transition().migrate())
        return Availability::down;
    const schema::AllocDeploymentStatus health = row.body.deployment_status();
    if (health.healthy()) return Availability::serving;
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (row.client_status != ClientStatus::running || group == nullptr) return Availability::down;
    const ChecksSay checks = checks_in_catalog(view.tables(), row, *group);
    if (trusts_past_health_ && checks == ChecksSay::fail) return Availability::down;
    const bool is_deployed = !row.body.deployment_id().empty();
    // A node never withdraws the verdict "unhealthy", so only the checks can show a recovery.
    if (health.has_healthy())
        return is_deployed && checks == ChecksSay::nothing ? Availability::unproven
                                                           : Availability::serving;
    const bool awaits_verdict =
        is_deployed ? group->has_update() && group->update().health_check() != "manual"
                    : group->has_migrate();
    return awaits_verdict ? Availability::unproven : Availability::serving;
}

// The canary of a service runs beside the allocation with the same name.
bool DisruptionBudget::is_extra(const AllocationRow& row) const {
    return !is_system_ && row.body.deployment_status().canary();
}

// Whether a disruption has ended the allocation, which has no replacement.
bool DisruptionBudget::leaves_gap(const AllocationRow& row, bool is_stopped) const {
    if (row.body.desired_transition().migrate()) return !is_system_;
    if (is_stopped || row.client_status != ClientStatus::failed) return false;
    // The failures of an earlier version must not hold up the version that may repair them.
    if (kind_ == Disruption::update && row.body.job_version() != job_->version()) return false;
    if (holds_restart_slot(row)) return true;
    return !row.body.previous_allocation().empty() && !row.body.deployment_status().healthy() &&
           (!is_system_ || !row.body.deployment_id().empty());
}

void DisruptionBudget::add_gap(const AllocationPtr& row) {
    const schema::TaskGroup* const spec = indexed_group(job_, row->body.task_group());
    if (spec == nullptr || find(*row) != nullptr) return;
    const auto group = groups_.find(spec->name());
    const bool is_complete =
        !is_system_ && group != groups_.end() &&
        std::ssize(group->second.instances) - group->second.canaries >= spec->count();
    if (!is_complete) lower(row, Availability::down);
}

DisruptionBudget::InstanceId DisruptionBudget::id_of(const AllocationRow& row) const {
    return {row.body.name(), is_system_ ? row.node_id : Uuid{}, is_extra(row)};
}

const DisruptionBudget::Instance* DisruptionBudget::find(const AllocationRow& row) const {
    const auto group = groups_.find(row.body.task_group());
    if (group == groups_.end() || is_surge(row)) return nullptr;
    const auto instance = group->second.instances.find(id_of(row));
    return instance == group->second.instances.end() ? nullptr : &instance->second;
}

// Of two allocations with the same name either may be kept, so the less available one counts.
void DisruptionBudget::lower(const AllocationPtr& row, Availability to) {
    Group& group = groups_[row->body.task_group()];
    const auto [at, is_new] = group.instances.try_emplace(id_of(*row), Instance{row});
    if (is_new && std::get<bool>(at->first)) ++group.canaries;
    Availability& availability = at->second.availability;
    if (availability <= to) return;
    if (availability == Availability::unproven) --group.unproven;
    if (group.down == 0) group.user = row;
    ++(to == Availability::down ? group.down : group.unproven);
    availability = to;
}

bool DisruptionBudget::allows(const AllocationRow& row) const {
    const Instance* const instance = find(row);
    if (instance == nullptr || instance->availability == Availability::down) return true;
    const schema::TaskGroup* const spec = indexed_group(job_, row.body.task_group());
    if (spec == nullptr) return true;
    const Group& group = groups_.at(spec->name());
    // Unproven instances do not wait for each other, because none of them may ever be healthy.
    const bool serves = instance->availability == Availability::serving;
    return group.down + (serves ? group.unproven : 0) < disruption_limit(*spec, kind_);
}

bool DisruptionBudget::take(const AllocationPtr& row) {
    if (!allows(*row)) return false;
    force(row);
    return true;
}

void DisruptionBudget::force(const AllocationPtr& row) {
    if (job_ && !is_surge(*row) && (!is_extra(*row) || find(*row) != nullptr))
        lower(row, Availability::down);
}

int DisruptionBudget::cost(const AllocationRow& row) const {
    const Instance* const instance = find(row);
    return instance == nullptr ? 0 : static_cast<int>(instance->availability);
}

void DisruptionBudget::sort(std::vector<AllocationPtr>& rows) const {
    const auto rest =
        std::ranges::stable_partition(rows, [this](const auto& row) { return cost(*row) == 0; });
    std::ranges::stable_partition(rest, [this](const auto& row) { return cost(*row) == 1; });
}

AllocationPtr DisruptionBudget::user(std::string_view group) const {
    const auto found = groups_.find(group);
    return found == groups_.end() ? nullptr : found->second.user;
}

}  // namespace drover::state
