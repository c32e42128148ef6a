#include "engine/state/disruptions/budget_waits.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/view.hpp"

namespace drover::state {
namespace {

// The canaries of a service run beside the old version, and those of a system job replace it.
bool stops_nothing_before_promotion(const StateView& view, const schema::Job& job,
                                    const schema::DeploymentState& group) {
    if (group.desired_canaries() == 0 || group.promoted()) return false;
    const auto is_live = [&](const std::string& id) {
        const AllocationPtr row = view.allocation(to_uuid(id));
        return row && !row->terminal();
    };
    return type_of(job) == schema::JobType::service ||
           std::ranges::count_if(group.placed_canaries(), is_live) >= group.desired_canaries();
}

}  // namespace

UpdateWaits update_waits(const StateView& view, const JobPtr& job,
                         const schema::Deployment& deployment) {
    if (status_of(deployment) != schema::DeploymentStatus::running ||
        deployment.job_version() != job->version())
        return {};
    std::map<std::string_view, std::vector<const AllocationRow*>> outdated;
    std::uint64_t changed_at = 0;
    for (const AllocationPtr& row : view.allocations_of(key_of(*job))) {
        changed_at = std::max(changed_at, row->body.modify_index());
        if (!row->terminal() && row->client_status != ClientStatus::unknown &&
            row->body.job_version() != job->version())
            outdated[row->body.task_group()].push_back(row.get());
    }
    std::erase_if(outdated, [&](const auto& one) {
        const auto* const group = row_of_group(deployment.task_groups(), one.first);
        return group != nullptr && stops_nothing_before_promotion(view, *job, *group);
    });
    if (outdated.empty()) return {};
    const DisruptionBudget budget{view, job, Disruption::update};
    UpdateWaits waits;
    for (const AllocationPtr& row : view.allocations_of(key_of(*job))) {
        waits.use.first = std::max(waits.use.first, row->body.alloc_modify_index());
        if (!row->terminal()) waits.use.second += 1 + budget.cost(*row);
    }
    for (const auto& [group, rows] : outdated) {
        if (std::ranges::any_of(rows, [&](const auto* row) { return budget.allows(*row); })) {
            waits.allowed_at = changed_at;
            continue;
        }
        const AllocationPtr user = budget.user(group);
        const bool is_own_step = user->body.deployment_id() == deployment.id() &&
                                 !user->body.deployment_status().healthy();
        if (is_own_step) continue;
        waits.users.push_back(user);
        waits.waiters.push_back(rows.front());
    }
    return waits;
}

}  // namespace drover::state
