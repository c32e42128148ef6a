// Grants the restart slots ("turns") of rolling restarts. An allocation whose template changed, or
// whose job an operator restarts, requests a slot, and restarts once it is granted. It holds the
// slot until it is healthy again, so a bad template breaks at most max_parallel allocations.
// From feature level 5 on, a restart also needs the group's disruption budget.
#include "engine/state/rules/restart_turns.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "engine/state/view.hpp"

namespace drover::state {
namespace {

bool can_restart(const AllocationRow& row) {
    return !row.terminal() && row.client_status != ClientStatus::unknown;
}

// For jobs other than services, nodes track health only during a deployment.
bool has_proven_itself(const AllocationRow& row) {
    if (row.body.deployment_status().healthy()) return true;
    const bool is_judged =
        type_of(*row.job) == schema::JobType::service || !row.body.deployment_id().empty();
    return !is_judged && (row.client_status == ClientStatus::running ||
                          row.client_status == ClientStatus::complete);
}

// An allocation that failed while holding a slot keeps it until a replacement is healthy or is no
// longer desired.
bool awaits_replacement(const StateView& view, AllocationPtr row) {
    if (row->client_status != ClientStatus::failed) return false;
    while (!row->body.next_allocation().empty()) {
        const AllocationPtr next = view.allocation(to_uuid(row->body.next_allocation()));
        if (!next || next->body.create_index() <= row->body.create_index()) return false;
        if (has_proven_itself(*next)) return false;
        row = next;
    }
    return !row->server_terminal();
}

// Whether the allocation descends from one that failed during a job restart.
bool replaces_failed_restart(const Tables& tables, const AllocationRow* row) {
    while (const AllocationPtr* previous =
               tables.of<Allocations>().find(to_uuid(row->body.previous_allocation()))) {
        if ((*previous)->body.create_index() >= row->body.create_index()) return false;
        row = previous->get();
        if (row->client_status == ClientStatus::failed && row->body.job_restart() != 0) return true;
        if (has_proven_itself(*row)) return false;
    }
    return false;
}

struct GroupTurns {
    std::int32_t taken{};
    std::vector<AllocationPtr> waiting;
    std::multimap<Uuid, AllocationPtr> failed;  // the failed holders, by their latest replacement
    std::vector<AllocationPtr> lapsed;          // failed holders that await no replacement now
};

void set_granted(Context& context, const AllocationRow& row, std::uint64_t request_id) {
    AllocationChange change;
    change.set(schema::Allocation::kRestartGrantedFieldNumber, request_id)
        .set(schema::Allocation::kModifyIndexFieldNumber, context.index())
        .set(schema::Allocation::kAllocModifyIndexFieldNumber, context.index());
    context.write.put_allocation(
        make_allocation_row(change.applied_to(row.body), row.usage, row.job));
}

// The chain must be complete, which awaits_replacement() has checked.
Uuid latest_replacement(const StateView& view, AllocationPtr row) {
    while (!row->body.next_allocation().empty())
        row = view.allocation(to_uuid(row->body.next_allocation()));
    return row->id;
}

// The replacement of a failed holder takes over its slot, because the restart may repair it.
void pass_on_slots(Context& context, GroupTurns& turns, DisruptionBudget& budget) {
    std::erase_if(turns.waiting, [&](const AllocationPtr& row) {
        const auto [first, last] = turns.failed.equal_range(row->id);
        if (first == last || !budget.take(row)) return false;
        for (auto at = first; at != last; ++at) set_granted(context, *at->second, 0);
        set_granted(context, *row, row->body.restart_wish());
        return true;
    });
}

// A drain or a deployment may stop an allocation that restarts. Restarting their allocations first
// keeps a long rolling restart from starving them.
void prefer_leaving(const Context& context, const schema::Job& job,
                    std::vector<AllocationPtr>& rows) {
    const auto staying = std::ranges::stable_partition(rows, [&](const AllocationPtr& row) {
        const NodePtr node = context.node(row->node_id);
        return node && node->has_drain_strategy();
    });
    std::ranges::stable_partition(staying, [&](const AllocationPtr& row) {
        return row->body.job_version() != job.version();
    });
}

void grant_in_group(Context& context, const JobPtr& job, const std::string& name, GroupTurns& turns,
                    std::optional<DisruptionBudget>& budget) {
    const schema::TaskGroup* const group = indexed_group(job, name);
    const std::int64_t most = group != nullptr ? disruption_limit(*group, Disruption::restart) : 1;
    if (turns.waiting.empty() || (turns.taken >= most && turns.failed.empty())) return;
    std::ranges::sort(turns.waiting, {}, [](const AllocationPtr& row) {
        return std::tuple{row->body.restart_wish(), row->id};
    });
    if (context.tables().feature_level >= holders_level) {
        if (!budget) budget.emplace(context.view(), job, Disruption::restart);
        pass_on_slots(context, turns, *budget);
        prefer_leaving(context, *job, turns.waiting);
        budget->sort(turns.waiting);
    }
    for (const AllocationPtr& row : turns.waiting) {
        if (turns.taken >= most) break;
        if (budget && !budget->take(row)) {
            SOMETIMES("state.restart_awaits_budget");
            continue;
        }
        ++turns.taken;
        set_granted(context, *row, row->body.restart_wish());
        if (context.tables().feature_level < holders_level) continue;
        if (!turns.lapsed.empty()) SOMETIMES("state.lapsed_restart_slot_passed_on");
        // A lost replacement may still get a successor, which must not bring the slot back.
        for (const AllocationPtr& old : std::exchange(turns.lapsed, {}))
            set_granted(context, *old, 0);
    }
}

}  // namespace

bool concerns_turns(const Tables& tables, const AllocationRow& row) {
    if (row.body.restart_wish() != 0) return true;
    if (row.body.previous_allocation().empty()) return false;
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    return (group != nullptr && schema::has_rolling_templates(*group)) ||
           replaces_failed_restart(tables, &row);
}

bool TurnRecords::contains(const AllocationRow& row) {
    if (!concerns_turns(view_.tables(), row)) return false;
    const auto [records, is_new] = by_job_.try_emplace(job_of(row));
    if (!is_new) return records->second.contains(row.id);
    for (const AllocationPtr& holder : view_.allocations_of(records->first)) {
        if (!holds_restart_slot(*holder) || !awaits_replacement(view_, holder)) continue;
        AllocationPtr link = holder;
        while (link && records->second.insert(link->id).second) {
            link = view_.allocation(to_uuid(link->body.next_allocation()));
        }
    }
    return records->second.contains(row.id);
}

void grant_turns(Context& context, const JobKey& key) {
    const JobPtr job = context.job(key);
    if (!job || is_held(context.view())) return;
    std::map<std::string, GroupTurns> groups;
    const StateView view = context.view();
    for (const AllocationPtr& row : view.allocations_of(key)) {
        const std::uint64_t request_id = row->body.restart_wish();
        if (request_id == 0 || row->body.job_create_index() != job->create_index()) continue;
        GroupTurns& turns = groups[std::string{row->body.task_group()}];
        if (request_id != row->body.restart_granted()) {
            SOMETIMES("state.restart_awaits_slot");
            if (can_restart(*row)) turns.waiting.push_back(row);
        } else if (can_restart(*row) || awaits_replacement(view, row)) {
            SOMETIMES("state.restart_slot_held");
            ++turns.taken;
            if (row->terminal()) turns.failed.emplace(latest_replacement(view, row), row);
        } else if (row->client_status == ClientStatus::failed) {
            turns.lapsed.push_back(row);
        }
    }
    std::optional<DisruptionBudget> budget;  // computed when the first group needs it
    for (auto& [name, turns] : groups) grant_in_group(context, job, name, turns, budget);
}

}  // namespace drover::state
