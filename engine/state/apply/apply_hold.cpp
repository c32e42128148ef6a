#include "engine/state/apply/apply_hold.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/sometimes.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/copied.hpp"

namespace drover::state {
namespace {

struct EndedHold {
    std::int64_t began{}, ended{};

    // A deadline that was set during the hold gets no more than its `length` from the release on.
    // One that had passed before the hold stays.
    [[nodiscard]] std::int64_t postponed(std::int64_t deadline, std::int64_t length) const {
        if (length <= 0 || deadline <= began) return deadline;
        return std::max(deadline, saturating_add(ended, std::min(deadline - began, length)));
    }
};

void postpone_deployments(Context& context, EndedHold hold) {
    for (const auto& stored : context.tables().of<Deployments>().all()) {
        if (status_of(*stored) != schema::DeploymentStatus::running) continue;
        SOMETIMES("state.release_postpones_deployment");
        schema::Deployment& row = *context.edit_deployment(to_uuid(stored->id()));
        for (schema::DeploymentState& group : *row.mutable_task_groups())
            group.set_require_progress_by(
                hold.postponed(group.require_progress_by(), group.progress_deadline()));
        row.set_modify_index(context.index());
        row.set_modify_time(context.wall_ns);
    }
}

void postpone_drains(Context& context, EndedHold hold) {
    for (const NodePtr& row : copied(context.tables().of<Nodes>().all())) {
        const schema::DrainStrategy& drain = row->drain_strategy();
        const std::int64_t deadline = hold.postponed(drain.force_deadline(), drain.deadline());
        if (deadline == drain.force_deadline()) continue;
        SOMETIMES("state.release_postpones_drain");
        schema::Node node = *row;
        node.mutable_drain_strategy()->set_force_deadline(deadline);
        context.put<Nodes>(std::move(node));
    }
}

}  // namespace

void time_hold(Context& context, const schema::SchedulerConfiguration* stored,
               schema::SchedulerConfiguration& next) {
    const bool was_held = stored != nullptr && stored->held();
    const std::int64_t began = was_held ? stored->held_since() : context.wall_ns;
    next.set_held_since(next.held() ? began : 0);
    // The start of a hold from before feature level 6 is unknown.
    if (!was_held || next.held() || began <= 0) return;
    postpone_deployments(context, {began, context.wall_ns});
    postpone_drains(context, {began, context.wall_ns});
}

}  // namespace drover::state
