// What operators decide for the whole cluster. See draft.hpp.
#include "engine/control/watchers/garbage.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::server {
namespace {

Result<Draft> draft_scheduler_configuration(const RequestContext& context) {
    const auto& request = context.request.set_scheduler_configuration();
    schema::SchedulerConfiguration wanted = request.configuration();
    wanted.clear_held_since();
    if (wanted.scheduler_algorithm().empty()) wanted.set_scheduler_algorithm("binpack");
    if (wanted.scheduler_algorithm() != "binpack" && wanted.scheduler_algorithm() != "spread") {
        return fail(Errc::invalid_argument, "invalid scheduler algorithm: \"" +
                                                wanted.scheduler_algorithm() +
                                                "\"; write binpack or spread");
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_scheduler_configuration();
    *body.mutable_configuration() = std::move(wanted);
    body.set_enforce_index(request.enforce_index());
    body.set_modify_index(request.modify_index());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_change_autopilot(const RequestContext& context) {
    const schema::AutopilotChange& change = context.request.change_autopilot();
    if (change.configuration().last_contact_threshold_ns() < 0 ||
        change.configuration().server_stabilization_time_ns() < 0) {
        return fail(Errc::invalid_argument,
                    "LastContactThreshold and ServerStabilizationTime must not be negative");
    }
    auto entry = entry_for(context);
    *entry->mutable_change_autopilot() = change;
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_collect_garbage(const DraftContext& context) {
    return Draft{control::collect_everything(context.view, context.mint, entry_for(context))};
}

Result<Draft> draft_reconcile_summaries(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_reconcile_summaries();
    return Draft{sealed(std::move(entry))};
}

}  // namespace

// No token is told from another yet, so nobody is exempt.
Result<void> check_registration_allowed(const state::StateView& view) {
    const auto& set = view.scheduler_configuration();
    if (set == nullptr || !set->reject_job_registration()) return {};
    return fail(Errc::permission_denied,
                "Job registration, dispatch, and scale are disabled by the scheduler "
                "configuration");
}

std::span<const Write> cluster_writes() {
    static constexpr std::array table{
        Write{schema::Request::kCollectGarbage, AppliedView{}, draft_collect_garbage},
        Write{schema::Request::kReconcileSummaries, NoView{}, draft_reconcile_summaries},
        Write{schema::Request::kRegisterServer, AppliedView{}, draft_register_server},
        Write{schema::Request::kTransferLeadership, AppliedView{}, nullptr},
        Write{schema::Request::kRemovePeer, AppliedView{}, nullptr},
        Write{schema::Request::kAutopilotHealth, AppliedView{}, nullptr},
        Write{schema::Request::kChangeAutopilot, NoView{}, draft_change_autopilot},
        Write{schema::Request::kFinalizeUpgrade, AppliedView{}, draft_finalize_upgrade,
              [](const AppliedWrite& written) {
                  written.response.mutable_upgrade_finalized()->set_level(
                      written.after.feature_level());
              }},
        Write{schema::Request::kRehearse, NoView{}, draft_rehearsal},
        Write{schema::Request::kSetSchedulerConfiguration, NoView{}, draft_scheduler_configuration,
              [](const AppliedWrite& written) {
                  written.response.mutable_scheduler_configuration_set()->set_updated(true);
              }},
        Write{schema::Request::kStageRestoration, NoView{}, draft_stage_restoration},
        Write{schema::Request::kRestoreSnapshot, AppliedView{}, draft_restore_snapshot,
              [](const AppliedWrite& written) {
                  written.response.mutable_snapshot_restored()->set_index(
                      written.after.applied_index());
              }},
    };
    return table;
}

}  // namespace drover::server
