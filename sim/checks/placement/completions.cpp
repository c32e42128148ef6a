#include "sim/checks/placement/completions.hpp"

#include <string>
#include <utility>

#include "engine/schema/job.pb.h"
#include "engine/state/rules/report_order.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void CompletionChecker::check(World& world, const state::StateView& view,
                              const std::vector<Uuid>& changed) {
    if (changed.empty()) return;  // a new cluster has no feature level yet
    const bool is_below_level = view.feature_level() < state::report_order_level;
    if (std::exchange(was_below_level_, is_below_level)) checked_after_ = view.applied_index();
    if (is_below_level) return;
    for (const Uuid& id : changed) {
        const auto row = view.allocation(id);
        if (!row || (row->job->type() != "batch" && row->job->type() != "sysbatch")) continue;
        const Duration limit{group_named(*row->job, row->body.task_group())->max_run_duration()};
        if (limit > Duration{} && (!limits_.contains(id) || limit < limits_.at(id)))
            limits_[id] = limit;
        if (row->client_status != state::ClientStatus::complete) continue;
        if (row->server_terminal() || row->body.create_index() <= checked_after_) continue;
        world.judge("complete");
        const NodeProcess& node = world.node_with_id(row->node_id);
        if (node.tasks.has_exited_with_zero(id)) continue;
        const bool is_imported = row->body.create_index() <= world.imported_index();
        if (limits_.contains(id) &&
            (is_imported || node.tasks.has_run_for(world, id, limits_.at(id))))
            continue;
        world.fail("complete", "allocation " + id.text() + " (" + std::string{row->body.name()} +
                                   ") is complete, but its task has never exited with 0");
    }
}

}  // namespace drover::sim
