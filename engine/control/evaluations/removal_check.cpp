#include "engine/control/evaluations/removal_check.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"

namespace drover::control {
namespace {

// An update is outdated if its allocation is gone or was stopped. A new placement is outdated if
// its deployment is gone.
bool is_outdated(const state::StateView& view, const schema::Plan& plan,
                 const schema::Allocation& planned) {
    if (const state::AllocationPtr row = view.allocation(state::to_uuid(planned.id())))
        return row->server_terminal() && desired_status_of(planned) == schema::DesiredStatus::run;
    if (planned.create_index() != 0) return true;
    const std::string& id = planned.deployment_id();
    return !id.empty() && id != plan.deployment().id() && !view.deployment(state::to_uuid(id));
}

}  // namespace

state::JobPtr planned_version(const state::StateView& view, const schema::Allocation& planned) {
    const state::AllocationJobKey key = state::job_key_of(planned);
    if (const auto* const held = view.tables().of<state::AllocationJobs>().find(key))
        return held->job;
    const state::JobPtr version = view.job_version(key.job, key.version);
    // A job that is registered after a purge uses the same version numbers again.
    return version && version->create_index() == key.create_index ? version : nullptr;
}

bool refers_to_removed(const state::StateView& view, const schema::Plan& plan) {
    const auto is_removed = [&](const schema::Allocation& one) {
        if (is_outdated(view, plan, one)) {
            SOMETIMES("control.object_removed_during_plan");
            return true;
        }
        if (planned_version(view, one)) return false;
        SOMETIMES("control.version_removed_during_plan");
        return true;
    };
    const auto has_removed = [&](const schema::NodeAllocations& node) {
        return std::ranges::any_of(node.allocations(), is_removed);
    };
    return std::ranges::any_of(plan.placements(), has_removed) ||
           std::ranges::any_of(plan.placement_batches(), is_removed,
                               &schema::PlacementBatch::common);
}

}  // namespace drover::control
