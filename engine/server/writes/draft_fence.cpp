// Requests that end the waits for a node: an operator's fence, and the node's own confirmation of a
// restore. See state/holding.hpp.
#include "engine/control/watchers/fences.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::server {

// A live allocation cannot be fenced in advance: its node may return, and run it again.
bool fence_awaits_plan(const state::StateView& view, const schema::Request& request) {
    const Uuid id = state::to_uuid(request.fence_node());
    const auto& settings = view.scheduler_configuration();
    if (!state::is_away(view.tables(), id) ||
        (settings && (settings->pause_eval_broker() || settings->held())))
        return false;
    for (const state::AllocationPtr& row : view.allocations_on(id)) {
        if (row->terminal() || !state::time_to_stop_alone(*row)) continue;
        for (const auto& evaluation : view.evaluations_of(state::job_of(*row))) {
            if (status_of(*evaluation) == schema::EvaluationStatus::pending &&
                evaluation->wait_until() == 0)
                return true;
        }
    }
    return false;
}

Result<Draft> draft_fence_node(const DraftContext& context) {
    const state::StateView& view = context.view;
    const Uuid id = state::to_uuid(context.request.fence_node());
    const state::NodePtr node = view.node(id);
    const auto unconfirmed = view.find<state::UnconfirmedNodes>(id);
    const std::vector<state::AllocationPtr> rows = view.allocations_on(id);
    if (!node && !unconfirmed && rows.empty() && state::attachments_on(view.tables(), id).empty())
        return fail(Errc::not_found, "node not found: " + id.text());
    // After a restore, the status is only the snapshot's.
    const bool is_away = state::is_away(view.tables(), id);
    if (!is_away && !unconfirmed) {
        return fail(Errc::conflict, "node " + node->name() + " is " + node->status() +
                                        "; switch its machine off, and fence it when it is down");
    }
    schema::NodeFence fence;
    fence.set_node_id(id.raw());
    fence.set_evidence(schema::NodeFence::POWERED_OFF);
    if (unconfirmed) fence.set_restore_index(unconfirmed->restore_index());
    std::set<state::JobKey> jobs;
    for (const state::AllocationPtr& row : rows) {
        if (!is_away || !state::needs_fence(*row)) continue;
        control::add_fenced(fence, row->id);
        const state::JobPtr job = view.job(state::job_of(*row));
        if (job && jobs.insert(state::job_of(*row)).second)
            *fence.mutable_allocations()->add_evaluations() =
                control::new_evaluation(context.mint, *job, "node-update");
    }
    return Draft{control::fence_entry(entry_for(context), view, std::move(fence))};
}

// An agent before release 0.5.0 cannot confirm, so any heartbeat of it must count.
Draft draft_restore_confirmation(const DraftContext& context) {
    const auto& heartbeat = context.request.update_node_status();
    const auto node =
        context.view.find<state::UnconfirmedNodes>(state::to_uuid(heartbeat.node_id()));
    if (!node || (heartbeat.has_confirmed_restore() &&
                  heartbeat.confirmed_restore() != node->restore_index()))
        return Draft{nullptr};
    schema::NodeFence fence;
    fence.set_node_id(node->id());
    fence.set_evidence(schema::NodeFence::CONFIRMED);
    fence.set_restore_index(node->restore_index());
    *fence.mutable_unclaimed_volumes() = heartbeat.unclaimed_volumes();
    return Draft{control::fence_entry(entry_for(context), context.view, std::move(fence))};
}

}  // namespace drover::server
