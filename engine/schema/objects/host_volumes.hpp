// Facts about a dynamic host volume that servers and nodes must agree on.
#pragma once

#include <string>
#include <string_view>

#include "engine/schema/host_volume.pb.h"

namespace drover::schema {

class Node;
class VolumeBinding;

// The size of the file system that holds a node's volumes directory, in bytes.
inline constexpr const char* volume_space_attribute = "unique.storage.host_volumes.bytestotal";
inline constexpr std::int64_t volume_bytes_max = std::int64_t{1} << 52;

[[nodiscard]] std::string volume_plugin_attribute(std::string_view plugin);
// Nodes before release 0.4.0 do not.
[[nodiscard]] bool supports_dynamic_volumes(const Node& node);

// Whether a built-in plugin keeps the volume in the node's volumes directory.
[[nodiscard]] bool is_built_in(const HostVolume& volume);
[[nodiscard]] std::int64_t reserved_bytes(const HostVolume& volume);
[[nodiscard]] bool has_failed(const HostVolume& volume);
[[nodiscard]] bool is_being_deleted(const HostVolume& volume);
// Returns the volume with the values of its pending update, if it has one.
[[nodiscard]] HostVolume as_requested(HostVolume volume);

// Whether two allocations with these bindings must not run at the same time.
[[nodiscard]] bool exclude_each_other(const VolumeBinding& one, const VolumeBinding& other);

}  // namespace drover::schema
