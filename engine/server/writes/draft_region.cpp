// Turns the requests of the region gateway (engine/regions) into log entries. See draft.hpp.
#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/control/watchers/rollback.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/global_rows.hpp"

namespace drover::server {
namespace {

Result<Draft> draft_change_region(const RequestContext& context) {
    auto entry = entry_for(context);
    schema::RegionChange& change = *entry->mutable_change_region() =
        context.request.change_region();
    if (change.region().cluster_id().empty())
        change.mutable_region()->set_cluster_id(context.mint.uuid().raw());
    return Draft{sealed(std::move(entry))};
}

// A forced request for the present authority only makes the region accept that authority's
// state, whatever it is.
Result<Draft> draft_set_authority(const DraftContext& context) {
    const schema::SetAuthorityRequest& request = context.request.set_authority();
    const schema::Region* const stored = state::region_row(context.view.tables());
    if (stored == nullptr)
        return fail(Errc::invalid_argument, "this region has joined no other region");
    const schema::Authority& present = stored->authority();
    const bool is_same = request.authority().region() == present.region() &&
                         request.authority().epoch() == present.epoch();
    if (!state::is_newer(request.authority(), present) && !(is_same && request.force())) {
        return fail(Errc::conflict, "the authority has moved to region " +
                                        drover::quoted(present.region()) + " in the meantime");
    }
    auto entry = entry_for(context);
    schema::Region& region = *entry->mutable_change_region()->mutable_region() = *stored;
    *region.mutable_authority() = request.authority();
    region.clear_source();
    // A region that has had the federation's objects must still notice a restore of the new
    // authority.
    const bool is_joining = !stored->has_source() && present.region() != stored->name() &&
                            (present.epoch() == 0 || stored->accepts_any_state());
    region.set_accepts_any_state(is_same || is_joining);
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_advance_deployment(const DraftContext& context) {
    const schema::DeploymentStatusUpdate& update = context.request.advance_deployment();
    const auto deployment = context.view.deployment(state::to_uuid(update.deployment_id()));
    const state::JobPtr job =
        deployment ? context.view.job({deployment->namespace_(), deployment->job_id()}) : nullptr;
    if (!job) return fail(Errc::not_found, "deployment not found");
    auto entry = entry_for(context);
    schema::DeploymentChange& change = *entry->mutable_change_deployment();
    *change.mutable_status() = update;
    const schema::StoredEnum<schema::DeploymentStatus> status{update.status()};
    if (status == schema::DeploymentStatus::failed) {
        const bool rolls_back =
            std::ranges::any_of(deployment->task_groups(), &schema::DeploymentState::auto_revert);
        control::fill_failure(change, context.view, *deployment, update.description(), rolls_back,
                              context.mint);
    } else if (status == schema::DeploymentStatus::running) {
        *change.mutable_evaluation() =
            control::deployment_evaluation(*deployment, *job, context.mint);
    }
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> region_writes() {
    static constexpr std::array table{
        Write{schema::Request::kChangeRegion, NoView{}, draft_change_region},
        Write{schema::Request::kSetAuthority, AppliedView{}, draft_set_authority},
        Write{schema::Request::kAdvanceDeployment, AppliedView{}, draft_advance_deployment},
    };
    return table;
}

}  // namespace drover::server
