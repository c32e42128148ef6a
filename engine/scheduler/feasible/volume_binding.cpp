#include "engine/scheduler/feasible/volume_binding.hpp"

#include <algorithm>

#include "engine/schema/node.pb.h"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/host_volumes.hpp"

namespace drover::scheduler {
namespace {

constexpr std::string_view reader_mode = "single-node-reader-only";
constexpr std::string_view single_writer_mode = "single-node-single-writer";

tl::unexpected<Error> volume_refusal(Errc code, const schema::HostVolume& volume,
                                     const std::string& why) {
    return fail(code, "host volume " + volume.name() + " " + why);
}

Result<schema::VolumeBinding> binding_for(const schema::HostVolume& volume,
                                          const schema::VolumeRequest& request) {
    std::string access = request.access_mode();
    if (access.empty()) access = request.read_only() ? reader_mode : "single-node-writer";
    const std::string attachment =
        request.attachment_mode().empty() ? "file-system" : request.attachment_mode();
    const auto matches = [&](const auto& one) {
        return one.access_mode() == access && one.attachment_mode() == attachment;
    };
    if (std::ranges::none_of(volume.requested_capabilities(), matches))
        return volume_refusal(Errc::not_found, volume,
                              "lacks the capability " + access + " with " + attachment);
    if (access == reader_mode && !request.read_only())
        return volume_refusal(Errc::not_found, volume, "needs read_only with " + access);
    if (status_of(volume) != schema::HostVolumeStatus::ready)
        return volume_refusal(Errc::conflict, volume, "is " + volume.state());
    schema::VolumeBinding binding;
    binding.set_request(request.name());
    binding.set_volume_id(volume.id());
    binding.set_host_path(volume.host_path());
    binding.set_writes(!request.read_only());
    binding.set_is_only_writer(!request.read_only() && access == single_writer_mode);
    binding.set_is_sticky(request.sticky());
    return binding;
}

// Two jobs that were planned at the same time may both have found the volume free.
bool has_rival_claim(const state::StateView& view, const Uuid& node,
                     const schema::Allocation& allocation, const schema::CsiBinding& binding) {
    for (const auto& attachment :
         state::attachments_of(view.tables(), {allocation.namespace_(), binding.volume_id()})) {
        for (const schema::CsiClaim& claim : attachment->claims()) {
            const bool is_here = state::to_uuid(attachment->node_id()) == node;
            const bool is_rival =
                schema::conflict(claim.usage(), binding.usage(), is_here) ||
                (is_here && schema::obstructs(*attachment, claim, binding.usage()));
            if (claim.state() == schema::CsiClaim::RELEASED || !is_rival) continue;
            const state::AllocationPtr row = view.allocation(state::to_uuid(claim.alloc_id()));
            if (row && !row->terminal() && row->body.job_id() != allocation.job_id()) return true;
        }
    }
    return false;
}

const char* binding_misfit(const state::StateView& view, const Uuid& node,
                           const schema::Allocation& allocation,
                           const schema::VolumeBinding& binding, const HeldVolumes& held) {
    if (!binding.has_csi()) {
        const auto volume = view.find<state::HostVolumes>(state::to_uuid(binding.volume_id()));
        if (!volume || status_of(*volume) != schema::HostVolumeStatus::ready)
            return "host volume is not ready";
        return held.excludes(binding) ? "host volume has another writer" : nullptr;
    }
    const auto volume =
        view.find<state::CsiVolumes>({allocation.namespace_(), binding.csi().volume_id()});
    if (!volume || volume->uid() != binding.volume_id()) return "CSI volume is gone";
    const auto* const plugin =
        state::healthy_plugin(view.tables(), node, volume->plugin_id(), state::CsiRole::node);
    if (plugin == nullptr) return "CSI plugin is unhealthy";
    if (has_rival_claim(view, node, allocation, binding.csi())) return "CSI volume is claimed";
    const std::int64_t limit = plugin->node_info().max_volumes();
    return limit > 0 && held.csi_volumes_with(
                            binding, allocation.allocated_resources().shared().volumes()) > limit
               ? "CSI plugin has too many volumes"
               : nullptr;
}

}  // namespace

bool has_static_volume(const schema::Node& node, const schema::VolumeRequest& request,
                       const std::string& source) {
    return !request.sticky() && std::ranges::any_of(node.host_volumes(), [&](const auto& volume) {
        return volume.name() == source && (!volume.read_only() || request.read_only());
    });
}

bool HeldVolumes::excludes(const schema::VolumeBinding& binding) const {
    return std::ranges::any_of(
        held_, [&](const auto& one) { return schema::exclude_each_other(one, binding); });
}

std::int64_t HeldVolumes::csi_volumes_with(const schema::VolumeBinding& binding,
                                           const VolumeBindings& beside) const {
    std::set<std::string> volumes{binding.volume_id()};
    for (const VolumeBindings* const list : {&held_, &beside}) {
        for (const schema::VolumeBinding& one : *list) {
            if (one.csi().plugin_id() == binding.csi().plugin_id()) volumes.insert(one.volume_id());
        }
    }
    return std::ssize(volumes);
}

DynamicVolumes::DynamicVolumes(const state::StateView& view, const schema::Job& job,
                               const schema::TaskGroup& group, const std::string& suffix) {
    for (const schema::VolumeRequest& request : group.volumes()) {
        if (request.type() == "csi") csi_needs_.emplace_back(view, job, group, request, suffix);
        Need need{&request,
                  {job.namespace_(), request.source() + (request.per_alloc() ? suffix : "")}};
        if (request.type() == "csi" || state::volumes_named(view.tables(), need.source).empty())
            continue;
        view_ = view;
        if (request.sticky()) read_claims(need, job, group.name(), suffix);
        needs_.emplace(request.name(), std::move(need));
    }
}

// A new allocation must not take the volume to which another one of its group will return.
void DynamicVolumes::read_claims(Need& need, const schema::Job& job, const std::string& group,
                                 const std::string& suffix) const {
    const state::JobKey key = state::key_of(job);
    if (const auto own = state::find_claim(view_.tables(), key, job.id() + "." + group + suffix,
                                           need.source.id)) {
        need.claimed = view_.find<state::HostVolumes>(state::to_uuid(own->volume_id()));
        if (!need.claimed) return;
        const Uuid node_id = state::to_uuid(need.claimed->node_id());
        const state::NodePtr node = view_.node(node_id);
        need.claim_text = "claim " + state::to_uuid(own->id()).text().substr(0, 8) +
                          " on host volume " + need.source.id + " of node " +
                          (node ? node->name() : node_id.text());
    } else if (need.request->access_mode() == single_writer_mode) {
        for (const auto& claim : state::claims_of(view_.tables(), key)) {
            if (claim->task_group_name() == group)
                need.claimed_by_others.insert(claim->volume_id());
        }
    }
}

Result<VolumeBindings> DynamicVolumes::bind(const schema::Node& node,
                                            const std::function<HeldVolumes()>& held) const {
    VolumeBindings bindings;
    for (const auto& [name, need] : needs_) {
        if (need.claimed && need.claimed->node_id() != node.id())
            return fail(Errc::not_found, need.claim_text);
        const auto* const found =
            view_.tables().derived.volumes_by_name.find({need.source, state::to_uuid(node.id())});
        if (found == nullptr && has_static_volume(node, *need.request, need.source.id)) continue;
        if (found == nullptr || !schema::supports_dynamic_volumes(node))
            return fail(Errc::not_found, missing_host_volumes);
        const schema::HostVolume& volume = **found;
        auto binding = binding_for(volume, *need.request);
        if (!binding) return tl::unexpected{binding.error()};
        if (binding->writes() && held().excludes(*binding))
            return volume_refusal(Errc::conflict, volume, "has another writer");
        if (need.claimed_by_others.contains(volume.id()))
            return volume_refusal(Errc::conflict, volume, "is claimed by another allocation");
        bindings.Add(std::move(*binding));
    }
    for (const CsiNeed& need : csi_needs_) {
        auto binding = need.bind(
            node, [&](const auto& one) { return held().csi_volumes_with(one, bindings); });
        if (!binding) return tl::unexpected{binding.error()};
        bindings.Add(std::move(*binding));
    }
    return bindings;
}

const char* volume_misfit(const state::StateView& view, const Uuid& node,
                          const std::set<Uuid>& leaving,
                          const std::vector<const schema::Allocation*>& arriving) {
    std::optional<HeldVolumes> held;
    for (const schema::Allocation* const allocation : arriving) {
        const VolumeBindings& bindings = allocation->allocated_resources().shared().volumes();
        if (bindings.empty() || view.allocation(state::to_uuid(allocation->id()))) continue;
        if (!held) {
            held.emplace();
            for (const state::AllocationPtr& row : view.allocations_on(node)) {
                if (!row->terminal() && !leaving.contains(row->id))
                    held->add(row->body.allocated_resources());
            }
        }
        for (const schema::VolumeBinding& binding : bindings) {
            if (const char* const why = binding_misfit(view, node, *allocation, binding, *held))
                return why;
        }
        held->add(allocation->allocated_resources());
    }
    return nullptr;
}

}  // namespace drover::scheduler
