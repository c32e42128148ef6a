#include "engine/scheduler/feasible/csi_binding.hpp"

#include "engine/state/rules/csi.hpp"

namespace drover::scheduler {

CsiNeed::CsiNeed(const state::StateView& view, const schema::Job& job,
                 const schema::TaskGroup& group, const schema::VolumeRequest& request,
                 const std::string& suffix)
    : view_{view} {
    const auto source_of = [&](const schema::VolumeRequest& one) {
        return one.source() + (one.per_alloc() ? suffix : "");
    };
    const std::string source = source_of(request);
    volume_ = view.find<state::CsiVolumes>({job.namespace_(), source});
    if (!volume_) {
        objection_ = "missing CSI Volume " + source;
        return;
    }
    binding_.set_request(request.name());
    binding_.set_volume_id(volume_->uid());
    binding_.mutable_csi()->set_volume_id(source);
    binding_.mutable_csi()->set_plugin_id(volume_->plugin_id());
    // All blocks of one source share one claim. The block that writes decides its modes.
    schema::CsiUsage& usage = *binding_.mutable_csi()->mutable_usage();
    for (const schema::VolumeRequest& one : group.volumes()) {
        if (one.type() != "csi" || source_of(one) != source) continue;
        if (one.attachment_mode() != request.attachment_mode())
            objection_ = "is requested with two attachment modes";
        if (usage.writes()) continue;
        usage.set_access_mode(one.access_mode());
        usage.set_attachment_mode(one.attachment_mode());
        usage.set_writes(!one.read_only());
        *usage.mutable_mount_options() = one.mount_options();
    }
    if (volume_->needs_attach() &&
        state::choose_controller(view.tables(), *volume_).node_id.empty())
        objection_ = "has no healthy controller plugin";
    if (schema::is_reader_only(usage.access_mode()) && usage.writes())
        objection_ = "needs read_only with " + usage.access_mode();
    if (!schema::offers(*volume_, usage))
        objection_ =
            "lacks the capability " + usage.access_mode() + " with " + usage.attachment_mode();
    if (!objection_.empty()) objection_ = "CSI volume " + source + " " + objection_;
    find_rivals(job, group);
}

// The plan may stop the group's own allocations, so their claims are no obstacle, unless they
// fix the node for all of them.
void CsiNeed::find_rivals(const schema::Job& job, const schema::TaskGroup& group) {
    const schema::CsiUsage& usage = binding_.csi().usage();
    for (const auto& attachment :
         state::attachments_of(view_.tables(), state::CsiVolumes::key(*volume_))) {
        for (const schema::CsiClaim& claim : attachment->claims()) {
            if (!schema::conflict(claim.usage(), usage, false) &&
                !schema::obstructs(*attachment, claim, usage))
                continue;
            const state::AllocationPtr row = view_.allocation(state::to_uuid(claim.alloc_id()));
            if (!row || row->terminal() || claim.state() == schema::CsiClaim::RELEASED) continue;
            if (row->body.job_id() != job.id() || row->body.task_group() != group.name() ||
                schema::shares_one_node(usage.access_mode()))
                rivals_.push_back({attachment, &claim});
        }
    }
}

Result<schema::VolumeBinding> CsiNeed::bind(
    const schema::Node& node,
    const std::function<std::int64_t(const schema::VolumeBinding&)>& volumes_with) const {
    if (!objection_.empty()) return fail(Errc::conflict, objection_);
    const std::string& id = volume_->plugin_id();
    const schema::CsiInfo* const plugin =
        state::healthy_plugin(view_.tables(), state::to_uuid(node.id()), id, state::CsiRole::node);
    if (plugin == nullptr)
        return fail(Errc::not_found, "CSI plugin " + id + " is missing or unhealthy");
    if (!schema::is_accessible(*volume_, plugin->node_info()))
        return fail(Errc::not_found, "CSI volume " + volume_->id() + " is in another topology");
    const schema::CsiUsage& usage = binding_.csi().usage();
    for (const auto& [attachment, claim] : rivals_) {
        const bool is_here = attachment->node_id() == node.id();
        if (schema::conflict(claim->usage(), usage, is_here) ||
            (is_here && schema::obstructs(*attachment, *claim, usage)))
            return fail(Errc::conflict,
                        "CSI volume " + volume_->id() + " waits for " +
                            state::describe_claim(view_.tables(), *attachment, *claim));
    }
    const std::int64_t limit = plugin->node_info().max_volumes();
    if (limit > 0 && limit < INT32_MAX && volumes_with(binding_) > limit)
        return fail(Errc::conflict, "CSI plugin " + id + " has reached its limit of " +
                                        std::to_string(limit) + " volumes");
    return binding_;
}

}  // namespace drover::scheduler
