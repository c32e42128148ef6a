#include "engine/state/disruptions/surge.hpp"

#include "engine/schema/objects/surge.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::state {

bool is_unhealthy_surge(const AllocationRow& row) {
    if (!is_surge(row) || row.terminal() || row.client_status == ClientStatus::unknown)
        return false;
    const schema::AllocDeploymentStatus health = row.body.deployment_status();
    return health.has_healthy() && !health.healthy();
}

bool is_ready_to_take_over(const AllocationRow& surge) {
    return is_worth_keeping(surge) && surge.client_status == ClientStatus::running &&
           surge.body.deployment_status().healthy() && !holds_restart_slot(surge);
}

bool is_worth_keeping(const AllocationRow& row) {
    if (row.terminal() || row.client_status == ClientStatus::unknown ||
        row.body.desired_transition().migrate())
        return false;
    const schema::AllocDeploymentStatus health = row.body.deployment_status();
    return health.has_healthy() ? health.healthy() : row.client_status == ClientStatus::running;
}

std::int64_t surge_limit(const JobPtr& job, const AllocationRow& row, Disruption kind) {
    const schema::TaskGroup* const group = indexed_group(job, row.body.task_group());
    if (group == nullptr) return 0;
    const std::int64_t limit =
        kind == Disruption::update ? group->update().max_surge() : group->migrate().max_surge();
    if (limit <= 0 || is_surge(row) || row.body.deployment_status().canary() ||
        !is_worth_keeping(row))
        return 0;
    // Validation has seen only the current version.
    const schema::TaskGroup* const own = indexed_group(row.job, group->name());
    return own != nullptr && own->has_migrate() && schema::overlap_obstacle(*own).empty() ? limit
                                                                                          : 0;
}

bool is_on_draining_node(const StateView& view, const AllocationRow& row) {
    const NodeFacts* const facts = view.node_facts().find(row.node_id);
    return facts != nullptr && !facts->ready && facts->node->has_drain_strategy();
}

bool moves_by_surge(const StateView& view, const JobPtr& job, const AllocationRow& row) {
    return (is_on_draining_node(view, row) || !row.body.desired_transition().move_to().empty()) &&
           surge_limit(job, row, Disruption::drain) > 0;
}

}  // namespace drover::state
