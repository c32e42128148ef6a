// Defaults and validation of a dynamic host volume's specification.
#pragma once

#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/host_volume.pb.h"

namespace drover::jobspec {

// Such a name is safe as a file name in the plugin directory.
[[nodiscard]] bool is_volume_plugin_name(std::string_view name);

void canonicalise_volume(schema::HostVolume& volume);
// The error lists all findings.
[[nodiscard]] Result<void> validate_volume(const schema::HostVolume& volume);

}  // namespace drover::jobspec
