// Reads the file that describes a volume. HCL and JSON have the same keys.
#pragma once

#include <string>
#include <variant>

#include "engine/base/result.hpp"
#include "engine/schema/csi.pb.h"
#include "engine/schema/host_volume.pb.h"

namespace drover::agent::cli {

using VolumeFile = std::variant<schema::HostVolume, schema::CsiVolume>;

// The path "-" is standard input. Errors name the place.
[[nodiscard]] Result<VolumeFile> read_volume_file(const std::string& path);

}  // namespace drover::agent::cli
