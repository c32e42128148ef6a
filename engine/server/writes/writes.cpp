// See writes.hpp.
#include "engine/server/writes/writes.hpp"

#include <algorithm>
#include <array>

#include "engine/jobspec/bounds.hpp"

namespace drover::server {
namespace {

using Request = schema::Request;

constexpr std::array writes{
    // ---- jobs
    Write{Request::kRegisterJob, draft_register_job, fill_registered_job_response},
    Write{Request::kDeregisterJob, draft_deregister_job,
          [](const AppliedWrite& written) {
              const auto& body = written.entry.deregister_job();
              fill_job_response(written, {body.namespace_(), body.job_id()});
          }},
    Write{Request::kEvaluateJob, draft_evaluate_job,
          [](const AppliedWrite& written) {
              fill_job_response(written, {namespace_of(written.request),
                                          written.request.evaluate_job().job_id()});
          }},
    Write{Request::kRevertJob, draft_revert_job, fill_registered_job_response},
    Write{Request::kSetJobStability, draft_set_job_stability,
          [](const AppliedWrite& written) {
              const auto& body = written.entry.change_job_stability();
              fill_job_response(written, {body.namespace_(), body.job_id()});
          }},
    Write{Request::kTagJobVersion, draft_tag_job_version, fill_tagged_version_response},
    Write{Request::kScaleJob, draft_scale_job,
          [](const AppliedWrite& written) {
              fill_job_response(
                  written, {namespace_of(written.request), written.request.scale_job().job_id()});
          }},
    Write{Request::kRestartJob, draft_restart_job},
    Write{Request::kDispatchJob, draft_dispatch_job, fill_dispatched_job_response},
    Write{Request::kForcePeriodicJob, draft_force_periodic_job, fill_registered_job_response},

    // ---- allocations, services, deployments and evaluations
    Write{Request::kStopAllocation, draft_stop_allocation, fill_stopped_allocation_response},
    Write{Request::kUpdateAllocations, draft_update_allocations},
    Write{Request::kRemoveService, draft_remove_service},
    Write{Request::kUpdateDeployment, draft_update_deployment, fill_deployment_response},
    Write{Request::kDeleteEvaluations, draft_delete_evaluations,
          [](const AppliedWrite& written) {
              written.response.mutable_evaluations_deleted()->set_count(
                  static_cast<std::uint64_t>(written.entry.reap().evaluation_ids_size()));
          }},
    Write{Request::kCollectGarbage, draft_collect_garbage},
    Write{Request::kReconcileSummaries, draft_reconcile_summaries},

    // ---- nodes
    Write{Request::kRegisterNode, draft_register_node,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.register_node().evaluations());
          }},
    Write{Request::kUpdateNodeStatus, draft_node_status,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.change_node_status().evaluations());
          }},
    Write{Request::kUpdateNodeEligibility, draft_node_eligibility,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.change_node_eligibility().evaluations());
          }},
    Write{Request::kUpdateNodeDrain, draft_node_drain,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.change_node_drain().evaluations());
          }},
    Write{Request::kPurgeNode, draft_purge_node,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.purge_node().evaluations());
          }},
    Write{Request::kFenceNode, draft_fence_node,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.fence_node().allocations().evaluations());
              fill_node_response(written, written.entry.transition_allocations().evaluations());
          }},
    Write{Request::kEvaluateNode, draft_evaluate_node,
          [](const AppliedWrite& written) {
              fill_node_response(written, written.entry.upsert_evaluations().evaluations());
          }},
    Write{Request::kUpsertNodePool, draft_upsert_node_pool},
    Write{Request::kDeleteNodePool, draft_delete_node_pool},
    Write{Request::kUpsertNamespace, draft_upsert_namespace},
    Write{Request::kDeleteNamespace, draft_delete_namespace},

    // ---- ACLs and secrets
    Write{Request::kChangeAcl, draft_change_acl, fill_acl_response},
    Write{Request::kChangeVariable, draft_change_variable, fill_variable_response},
    Write{Request::kChangeRootKey, draft_change_root_key, fill_root_key_response},

    // ---- volumes
    Write{Request::kCreateHostVolume, draft_put_host_volume, fill_host_volume_response},
    Write{Request::kRegisterHostVolume, draft_put_host_volume, fill_host_volume_response},
    Write{Request::kDeleteHostVolume, draft_delete_host_volume, fill_host_volume_response},
    Write{Request::kDeleteVolumeClaim, draft_delete_volume_claim},
    Write{Request::kReportHostVolumes, draft_report_host_volumes},
    Write{Request::kCsi, draft_csi_request, fill_csi_response},
    Write{Request::kReportCsi, draft_report_csi},

    // ---- regions
    Write{Request::kChangeRegion, draft_change_region},
    Write{Request::kSetAuthority, draft_set_authority},
    Write{Request::kAdvanceDeployment, draft_advance_deployment},

    // ---- the cluster
    Write{Request::kRegisterServer, draft_register_server},
    Write{Request::kTransferLeadership},
    Write{Request::kRemovePeer},
    Write{Request::kAutopilotHealth},
    Write{Request::kChangeAutopilot, draft_change_autopilot},
    Write{Request::kFinalizeUpgrade, draft_finalize_upgrade,
          [](const AppliedWrite& written) {
              written.response.mutable_upgrade_finalized()->set_level(
                  written.after.feature_level());
          }},
    Write{Request::kRehearse, draft_rehearsal},
    Write{Request::kSetSchedulerConfiguration, draft_scheduler_configuration,
          [](const AppliedWrite& written) {
              written.response.mutable_scheduler_configuration_set()->set_updated(true);
          }},
    Write{Request::kStageRestoration, draft_stage_restoration},
    Write{Request::kRestoreSnapshot, draft_restore_snapshot,
          [](const AppliedWrite& written) {
              written.response.mutable_snapshot_restored()->set_index(
                  written.after.applied_index());
          }},
};

}  // namespace

const Write* find_write(const schema::Request& request) {
    const auto* const found = std::ranges::find(writes, request.body_case(), &Write::body);
    return found == writes.end() ? nullptr : found;
}

bool is_write(const schema::Request& request) { return find_write(request) != nullptr; }

Result<Draft> draft(const DraftContext& context) {
    if (auto within = jobspec::check_bounds(context.request); !within) {
        return tl::unexpected{std::move(within.error())};
    }
    const Write* const write = find_write(context.request);
    if (write != nullptr && write->draft != nullptr) return write->draft(context);
    return fail(Errc::invalid_argument, "the request has no body that changes anything");
}

void fill_written(schema::Response& response, const schema::Request& request,
                  const schema::Entry& entry, const state::StateView& after) {
    response.set_index(after.applied_index());
    const Write* const write = find_write(request);
    if (write != nullptr && write->fill_response != nullptr)
        write->fill_response({request, entry, after, response});
}

}  // namespace drover::server
