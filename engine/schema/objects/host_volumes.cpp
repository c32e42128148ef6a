#include "engine/schema/objects/host_volumes.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::schema {

std::string volume_plugin_attribute(std::string_view plugin) {
    return "plugins.host_volume." + std::string{plugin} + ".version";
}

bool supports_dynamic_volumes(const Node& node) {
    return !attribute_of(node, volume_plugin_attribute("mkdir")).empty();
}

bool is_built_in(const HostVolume& volume) {
    return !volume.is_registered() &&
           (volume.plugin_id() == "mkdir" || volume.plugin_id() == "ext4");
}

std::int64_t reserved_bytes(const HostVolume& volume) {
    return std::max(volume.capacity_bytes(), volume.requested_capacity_min_bytes());
}

bool has_failed(const HostVolume& volume) {
    return status_of(volume) == schema::HostVolumeStatus::failed;
}

bool is_being_deleted(const HostVolume& volume) {
    return volume.operation().kind() == HostVolumeOperation::DELETE &&
           !volume.operation().is_done();
}

HostVolume as_requested(HostVolume volume) {
    const HostVolumeOperation& update = volume.operation();
    if (update.kind() != HostVolumeOperation::UPDATE || update.is_done()) return volume;
    volume.set_requested_capacity_min_bytes(update.capacity_min_bytes());
    volume.set_requested_capacity_max_bytes(update.capacity_max_bytes());
    if (volume.is_registered()) volume.set_capacity_bytes(update.capacity_bytes());
    *volume.mutable_parameters() = update.parameters();
    *volume.mutable_requested_capabilities() = update.capabilities();
    return volume;
}

bool exclude_each_other(const VolumeBinding& one, const VolumeBinding& other) {
    return one.volume_id() == other.volume_id() && one.writes() && other.writes() &&
           (one.is_only_writer() || other.is_only_writer());
}

}  // namespace drover::schema
