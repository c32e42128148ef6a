#include "engine/state/rules/holding.hpp"

#include <algorithm>

#include "engine/schema/canonical.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/report_order.hpp"

namespace drover::state {
namespace {

// A node that has nothing of a lost allocation reports that in this way.
bool has_only_dead_tasks(const AllocationRow& row) {
    const std::vector<schema::TaskState> tasks = row.body.task_states();
    return !tasks.empty() && std::ranges::all_of(tasks, [](const auto& task) {
        return status_of(task) == schema::TaskStatus::dead;
    });
}

}  // namespace

bool is_away(const Tables& tables, const Uuid& node) {
    const auto* const row = tables.of<Nodes>().find(node);
    return row == nullptr || schema::is_away(**row);
}

std::optional<Duration> time_to_stop_alone(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    return group != nullptr ? schema::time_to_stop_alone(*group) : std::nullopt;
}

bool needs_fence(const AllocationRow& row) {
    return row.terminal() && !has_final_status(row) && time_to_stop_alone(row) &&
           !row.body.desired_transition().fenced() && !has_only_dead_tasks(row);
}

std::vector<AllocationPtr> ending_allocations(const Tables& tables) {
    std::vector<AllocationPtr> rows;
    const auto ending = tables.derived.ending_by_name.all();
    for (auto at = ending.begin(); at != ending.end(); ++at)
        rows.push_back(*tables.of<Allocations>().find(at.key().id));
    return rows;
}

bool may_still_run(const Tables& tables, const AllocationRow& row) {
    if (!row.terminal() || needs_fence(row)) return true;
    return is_stopping(row) && !is_away(tables, row.node_id);
}

bool may_still_write(const AllocationRow& row) {
    if (!time_to_stop_alone(row)) return true;
    if (has_only_dead_tasks(row)) return false;
    // No timeout bounds a poststop task.
    const auto is_poststop = [](const auto& task) { return task.lifecycle().hook() == "poststop"; };
    return !row.terminal() || needs_fence(row) ||
           std::ranges::any_of(indexed_group(row.job, row.body.task_group())->tasks(), is_poststop);
}

std::uint64_t name_hash(const AllocationRow& row) {
    return schema::hash128(row.body.name(), 0).low;
}

UnconfirmedNodes::Pointer node_with_unknown_volumes(const Tables& tables) {
    for (const auto& node : tables.of<UnconfirmedNodes>().all()) {
        if (node->may_hold_any_volume()) return node;
    }
    return nullptr;
}

}  // namespace drover::state
