#include "engine/schema/objects/csi_rules.hpp"

#include <algorithm>

namespace drover::schema {
namespace {

bool tolerates(const CsiUsage& own, const CsiUsage& other, bool share_node) {
    const std::string& mode = own.access_mode();
    if (shares_one_node(mode)) return share_node;
    if (mode.starts_with("single-node")) return false;
    return mode == "multi-node-multi-writer" || !own.writes() || !other.writes();
}

}  // namespace

bool conflict(const CsiUsage& one, const CsiUsage& other, bool share_node) {
    return !tolerates(one, other, share_node) || !tolerates(other, one, share_node);
}

bool offers(const CsiVolume& volume, const CsiUsage& usage) {
    return std::ranges::any_of(volume.requested_capabilities(), [&](const CsiCapability& one) {
        return one.access_mode() == usage.access_mode() &&
               one.attachment_mode() == usage.attachment_mode();
    });
}

bool can_share(const CsiAttachment& attachment, const CsiUsage& usage) {
    if (attachment.state() == CsiAttachment::DETACHED) return true;
    return attachment.usage().attachment_mode() == usage.attachment_mode() &&
           !(attachment.is_read_only() && usage.writes());
}

bool obstructs(const CsiAttachment& attachment, const CsiClaim& claim, const CsiUsage& usage) {
    if (claim.state() != CsiClaim::WAITING) return !can_share(attachment, usage);
    const CsiUsage& own = claim.usage();
    return own.attachment_mode() != usage.attachment_mode() ||
           (is_reader_only(own.access_mode()) && usage.writes()) ||
           (is_reader_only(usage.access_mode()) && own.writes());
}

bool is_accessible(const CsiVolume& volume, const CsiNodeInfo& node) {
    const auto node_has = [&](const StringPair& segment) {
        return std::ranges::any_of(node.accessible_topology().segments(), [&](const auto& one) {
            return one.key() == segment.key() && one.value() == segment.value();
        });
    };
    return volume.topologies().empty() ||
           std::ranges::any_of(volume.topologies(), [&](const CsiTopology& one) {
               return std::ranges::all_of(one.segments(), node_has);
           });
}

bool awaits_controller(const CsiAttachment& attachment) {
    return attachment.state() == CsiAttachment::ATTACHING ||
           attachment.state() == CsiAttachment::DETACHING;
}

bool is_held(const CsiClaim& claim) {
    return claim.state() == CsiClaim::GRANTED || claim.state() == CsiClaim::ENDING;
}

const CsiClaim* claim_of(const CsiAttachment& attachment, std::string_view allocation) {
    const auto found = std::ranges::find(attachment.claims(), allocation, &CsiClaim::alloc_id);
    return found == attachment.claims().end() ? nullptr : &*found;
}

std::string delay_of(const CsiAttachment& attachment, const CsiClaim& claim) {
    if (!claim.waits_for().empty()) return claim.waits_for();
    if (!awaits_controller(attachment)) return attachment.node_error();
    return attachment.controller_id().empty() ? "no controller plugin is healthy"
                                              : attachment.controller_error();
}

bool runs_csi_plugin(const TaskGroup& group) {
    return std::ranges::any_of(group.tasks(), &Task::has_csi_plugin_config);
}

bool uses_csi_volume(const TaskGroup& group) {
    return std::ranges::count(group.volumes(), "csi", &VolumeRequest::type) != 0;
}

CsiVolume without_secrets(CsiVolume volume) {
    volume.clear_secrets();
    volume.clear_sealed_secrets();
    if (volume.mount_options().mount_flags().empty() && !volume.has_sealed_flags()) return volume;
    volume.clear_sealed_flags();
    volume.mutable_mount_options()->clear_mount_flags();
    volume.mutable_mount_options()->add_mount_flags(redacted_flag);
    return volume;
}

bool is_sealed(const CsiVolume& volume) {
    return volume.has_sealed_flags() || !volume.sealed_secrets().empty();
}

}  // namespace drover::schema
