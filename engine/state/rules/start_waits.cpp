#include "engine/state/rules/start_waits.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/overlap.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::state {
namespace {

// The node's row may be gone, and then only its full ID finds it.
std::string fence_remedy(const Uuid& node) {
    return "; if it is off, run `drover node fence " + node.text() + "`";
}

schema::NameUse name_use_of(const StateView& view, const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    const bool is_extra =
        !row.body.surge_for().empty() ||
        (row.body.deployment_status().canary() && type_of(*row.job) == schema::JobType::service);
    return schema::name_use(group != nullptr ? *group : schema::TaskGroup::default_instance(),
                            is_extra, {row.body.job_create_index(), row.body.job_version()},
                            allows_overlap_by_default(view));
}

AllocationPtr earlier_holder(const StateView& view, const AllocationRow& row) {
    const AllocationsByName& ending = view.tables().derived.ending_by_name;
    if (ending.empty() || row.client_status == ClientStatus::running ||
        runs_on_every_node(*row.job))
        return nullptr;
    const auto candidates = owned(ending, name_hash(row));
    for (auto at = candidates.begin(); at != candidates.end(); ++at) {
        AllocationPtr other = view.allocation(at.key().id);
        if (other->node_id != row.node_id && other->body.name() == row.body.name() &&
            job_of(*other) == job_of(row) && may_still_run(view.tables(), *other) &&
            waits_for_name(view, row, *other))
            return other;
    }
    return nullptr;
}

bool needs_exclusive_claim(const AllocationRow& row) {
    const schema::AllocatedResources resources = row.body.allocated_resources();
    return std::ranges::any_of(resources.shared().volumes(), [](const auto& one) {
        return one.has_csi() && schema::conflict(one.csi().usage(), one.csi().usage(), false);
    });
}

// Rebuilt servers hold back only what must never run twice, or one dead node would delay all jobs.
UnconfirmedNodes::Pointer unconfirmed_holder(const StateView& view, const AllocationRow& row) {
    const auto& nodes = view.tables().of<UnconfirmedNodes>();
    if (nodes.empty()) return nullptr;
    const bool is_exclusive = needs_exclusive_claim(row);
    const bool runs_alone = time_to_stop_alone(row).has_value();
    // The node may run a copy of this very allocation, which even some canaries must wait for.
    const schema::NameUse own = name_use_of(view, row);
    const bool needs_name = schema::waits_for_name(own, own);
    const std::pair job{row.body.namespace_(), row.body.job_id()};
    const auto key = [](const auto& one) { return decltype(job){one.namespace_(), one.id()}; };
    for (const auto& node : nodes.all()) {
        if (is_exclusive && node->may_hold_any_volume()) return node;
        if (runs_on_every_node(*row.job) || to_uuid(node->id()) == row.node_id) continue;
        if ((runs_alone && node->may_run_any_job()) ||
            ((needs_name || runs_alone) && std::ranges::binary_search(node->jobs(), job, {}, key)))
            return node;
    }
    return nullptr;
}

}  // namespace

bool waits_for_name(const StateView& view, const AllocationRow& row, const AllocationRow& holder) {
    return schema::waits_for_name(name_use_of(view, row), name_use_of(view, holder));
}

std::string wait_reason(const StateView& view, const AllocationRow& holder) {
    const std::string text = "waits for allocation " + holder.id.text().substr(0, 8) +
                             " to end on node " + std::string{holder.body.node_name()};
    const auto time = time_to_stop_alone(holder);
    if (!time || !is_away(view.tables(), holder.node_id)) return text;
    return text + ", which is unreachable and has " + duration_text(*time) + " to stop it" +
           fence_remedy(holder.node_id);
}

std::string wait_reason(const schema::UnconfirmedNode& node) {
    return "waits for node " + node.name() + " to confirm the restored snapshot" +
           fence_remedy(to_uuid(node.id()));
}

std::optional<schema::StartWait> start_wait(const StateView& view, const AllocationRow& row) {
    if (row.terminal()) return std::nullopt;
    std::optional<schema::StartWait> wait;
    if (const AllocationPtr holder = earlier_holder(view, row)) {
        SOMETIMES("state.start_awaits_predecessor");
        wait.emplace().set_reason(wait_reason(view, *holder));
        wait->set_holder_id(holder->id.raw());
        wait->set_holder_node_id(holder->node_id.raw());
    } else if (const auto node = unconfirmed_holder(view, row)) {
        SOMETIMES("state.start_awaits_confirmation");
        wait.emplace().set_reason(wait_reason(*node));
        wait->set_holder_node_id(node->id());
    }
    if (wait) wait->set_allocation_id(row.id.raw());
    return wait;
}

bool has_changed_wait(const StateView& view, const schema::NodeWork& query) {
    if (query.awaits_overlap() && allows_overlap_by_default(view)) return true;
    if (query.awaits_release() && !is_held(view)) return true;
    return std::ranges::any_of(query.waits(), [&](const schema::StartWait& known) {
        const AllocationPtr row = view.allocation(to_uuid(known.allocation_id()));
        const auto wait = row ? start_wait(view, *row) : std::nullopt;
        return !wait || wait->holder_id() != known.holder_id() || wait->reason() != known.reason();
    });
}

}  // namespace drover::state
