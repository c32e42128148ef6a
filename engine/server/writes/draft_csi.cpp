// Drafts the entries for CSI requests and reports. See draft.hpp.
#include <algorithm>

#include "engine/control/watchers/node_changes.hpp"
#include "engine/jobspec/csi_volume.hpp"
#include "engine/server/writes/active_key.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/query/shown_csi.hpp"
#include "engine/state/rules/csi_admission.hpp"
#include "engine/state/rules/sealed_volumes.hpp"

namespace drover::server {
namespace {

Result<Draft> draft_reseal(const DraftContext& context) {
    if (!context.request.authentication().vouched().server())
        return fail(Errc::permission_denied, "Permission denied: only servers re-key secrets");
    auto entry = entry_for(context);
    *entry->mutable_change_csi()->mutable_reseal() = context.request.csi().volume();
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_csi_request(const DraftContext& context) {
    for (const std::string& key : state::sealing_keys_of(context.request.csi().volume())) {
        if (auto active = check_sealed_by_active_key(context.view, key); !active)
            return tl::unexpected{active.error()};
    }
    if (context.request.csi().kind() == schema::CsiRequest::RESEAL) return draft_reseal(context);
    auto entry = entry_for(context);
    schema::CsiOperation& operation = *entry->mutable_change_csi()->mutable_start();
    const Uuid id = context.mint.uuid();
    operation.set_id(id.raw());
    schema::CsiRequest& request = *operation.mutable_request() = context.request.csi();
    request.mutable_volume()->set_namespace_(namespace_of(context.request));
    jobspec::canonicalise_csi_request(request);
    if (auto valid = jobspec::validate_csi_request(request); !valid)
        return tl::unexpected{valid.error()};
    if (auto may = state::check_deletion(context.view, request); !may)
        return tl::unexpected{may.error()};
    // The name makes a retried call idempotent.
    if (request.snapshot().name().empty())
        request.mutable_snapshot()->set_name("snapshot-" + id.text());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_report_csi(const DraftContext& context) {
    auto entry = entry_for(context);
    schema::CsiChange& change = *entry->mutable_change_csi();
    const schema::CsiReport& report = *change.mutable_report() = context.request.report_csi();
    const state::NodePtr node = context.view.node(state::to_uuid(report.node_id()));
    if (!node || std::ranges::none_of(report.plugins(), &schema::CsiInfo::healthy))
        return Draft{sealed(std::move(entry))};
    for (auto& one : control::system_job_evaluations(context.view, *node, context.mint,
                                                     schema::uses_csi_volume))
        *change.add_evaluations() = std::move(one);
    return Draft{sealed(std::move(entry))};
}

void fill_csi_response(const AppliedWrite& written) {
    const Uuid id = state::to_uuid(written.entry.change_csi().start().id());
    schema::CsiObjects& out = *written.response.mutable_csi();
    out.mutable_operation()->set_id(id.raw());
    if (const auto operation = written.after.find<state::CsiOperations>(id))
        state::show_csi_operation(written.after, *operation, out);
}

}  // namespace

std::span<const Write> csi_writes() {
    static constexpr std::array table{
        Write{schema::Request::kCsi, AppliedView{}, draft_csi_request, fill_csi_response},
        Write{schema::Request::kReportCsi, AppliedView{}, draft_report_csi},
    };
    return table;
}

}  // namespace drover::server
