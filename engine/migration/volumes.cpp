#include "engine/migration/volumes.hpp"

#include <algorithm>
#include <map>

#include "engine/schema/csi.pb.h"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/view.hpp"

namespace drover::migration {
namespace {

std::string source_for(const schema::Allocation& allocation, const schema::VolumeRequest& request) {
    const std::string& name = allocation.name();
    return request.source() +
           (request.per_alloc() ? name.substr(std::min(name.rfind('['), name.size())) : "");
}

class VolumeBinder {
public:
    explicit VolumeBinder(state::TableWriter& write) : write_{write}, tables_{write.tables()} {}

    void bind(const state::AllocationRow& row) {
        schema::Allocation allocation = row.body.unpack();
        for (const auto& request :
             state::indexed_group(row.job, allocation.task_group())->volumes()) {
            const auto binding = request.type() == "csi" ? bind_csi(row, allocation, request)
                                                         : bind_host(row, allocation, request);
            if (binding)
                *allocation.mutable_allocated_resources()->mutable_shared()->add_volumes() =
                    *binding;
        }
        write_.put_allocation(state::make_allocation_row(allocation, row.job));
    }

    void finish() {
        for (auto& [key, one] : attachments_)
            write_.put<state::CsiAttachments>(
                std::make_shared<schema::CsiAttachment>(std::move(one)));
    }

private:
    using Binding = std::optional<schema::VolumeBinding>;

    Binding bind_host(const state::AllocationRow& row, const schema::Allocation& allocation,
                      const schema::VolumeRequest& request) {
        const std::string source = source_for(allocation, request);
        const auto* const volume =
            tables_.derived.volumes_by_name.find({{allocation.namespace_(), source}, row.node_id});
        if (volume == nullptr) return std::nullopt;
        schema::VolumeBinding binding;
        binding.set_request(request.name());
        binding.set_volume_id((*volume)->id());
        binding.set_host_path((*volume)->host_path());
        binding.set_writes(!request.read_only());
        binding.set_is_only_writer(binding.writes() &&
                                   request.access_mode() == "single-node-single-writer");
        binding.set_is_sticky(request.sticky());
        if (!request.sticky() || !tables_.of<state::Jobs>().contains(state::job_of(row)))
            return binding;
        auto claim = std::make_shared<schema::HostVolumeClaim>();
        claim->set_id(derived_id(allocation.namespace_(), allocation.name() + source).raw());
        claim->set_namespace_(allocation.namespace_());
        claim->set_job_id(allocation.job_id());
        claim->set_task_group_name(allocation.task_group());
        claim->set_alloc_id(allocation.id());
        claim->set_alloc_name(allocation.name());
        claim->set_volume_id(binding.volume_id());
        claim->set_volume_name(source);
        claim->set_create_index(allocation.create_index());
        claim->set_modify_index(allocation.create_index());
        write_.put<state::VolumeClaims>(std::move(claim));
        return binding;
    }

    Binding bind_csi(const state::AllocationRow& row, const schema::Allocation& allocation,
                     const schema::VolumeRequest& request) {
        const state::JobKey key{allocation.namespace_(), source_for(allocation, request)};
        const auto* const volume = tables_.of<state::CsiVolumes>().find(key);
        if (volume == nullptr || row.client_terminal()) return std::nullopt;
        schema::VolumeBinding binding = csi_binding_of(allocation, request, (*volume)->plugin_id());
        const bool has_started =
            std::ranges::any_of(allocation.task_states(), &schema::TaskState::started_at);
        if (!has_started) binding.clear_host_path();
        schema::CsiAttachment& attachment = attachments_[{key, row.node_id}];
        if (schema::claim_of(attachment, allocation.id()) != nullptr) return binding;
        attachment.set_namespace_(key.namespace_);
        attachment.set_volume_id(key.id);
        attachment.set_node_id(allocation.node_id());
        attachment.set_modify_index(write_.index());
        schema::CsiClaim& claim = *attachment.add_claims();
        claim.set_alloc_id(allocation.id());
        claim.set_alloc_name(allocation.name());
        claim.set_create_index(allocation.create_index());
        *claim.mutable_usage() = binding.csi().usage();
        if (!has_started) return binding;  // it waits for its claim
        claim.set_state(schema::CsiClaim::GRANTED);
        if (!attachment.usage().writes()) attach(attachment, **volume, claim.usage());
        return binding;
    }

    // Nomad does not store the publish context, so the controller is asked to attach it again.
    void attach(schema::CsiAttachment& attachment, const schema::CsiVolume& volume,
                const schema::CsiUsage& usage) const {
        *attachment.mutable_usage() = usage;
        attachment.set_is_read_only(!usage.writes());
        attachment.set_needs_attach(volume.needs_attach());
        attachment.set_state(volume.needs_attach() ? schema::CsiAttachment::ATTACHING
                                                   : schema::CsiAttachment::ATTACHED);
        if (volume.needs_attach()) {
            attachment.set_controller_id(state::choose_controller(tables_, volume).node_id);
            attachment.set_assigned_index(write_.index());
        }
        const auto* const node =
            tables_.of<state::CsiNodes>().find(state::to_uuid(attachment.node_id()));
        if (node == nullptr) return;
        for (const schema::CsiInfo& plugin : (*node)->plugins()) {
            if (plugin.plugin_id() == volume.plugin_id() && plugin.has_node_info())
                attachment.set_external_node_id(plugin.node_info().id());
        }
    }

    state::TableWriter& write_;
    const state::Tables& tables_;
    std::map<state::CsiAttachments::Key, schema::CsiAttachment> attachments_;
};

}  // namespace

schema::VolumeBinding csi_binding_of(const schema::Allocation& allocation,
                                     const schema::VolumeRequest& request,
                                     const std::string& plugin) {
    const std::string source = source_for(allocation, request);
    schema::VolumeBinding binding;
    binding.set_request(request.name());
    binding.set_volume_id(derived_id(allocation.namespace_(), source).raw());
    binding.set_host_path("/per-alloc/" + state::to_uuid(allocation.id()).text() + "/" + source +
                          (request.read_only() ? "/ro-" : "/rw-") + request.attachment_mode() +
                          "-" + request.access_mode());
    binding.mutable_csi()->set_volume_id(source);
    binding.mutable_csi()->set_plugin_id(plugin);
    schema::CsiUsage& usage = *binding.mutable_csi()->mutable_usage();
    usage.set_access_mode(request.access_mode());
    usage.set_attachment_mode(request.attachment_mode());
    usage.set_writes(!request.read_only());
    *usage.mutable_mount_options() = request.mount_options();
    return binding;
}

void bind_volumes(state::TableWriter& write) {
    std::vector<state::AllocationPtr> rows;
    for (const state::AllocationPtr& row : write.tables().of<state::Allocations>().all()) {
        if (!state::indexed_group(row->job, row->body.task_group())->volumes().empty())
            rows.push_back(row);
    }
    // The latest allocation of a name gets its sticky claim.
    std::ranges::stable_sort(rows, {}, [](const auto& row) { return row->body.create_index(); });
    VolumeBinder binder{write};
    for (const state::AllocationPtr& row : rows) binder.bind(*row);
    binder.finish();
}

}  // namespace drover::migration
