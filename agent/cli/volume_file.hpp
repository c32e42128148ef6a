// Reads the file that describes a dynamic host volume. HCL and JSON have the same keys.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/host_volume.pb.h"

namespace drover::agent::cli {

// The path "-" is standard input. Errors name the place.
[[nodiscard]] Result<schema::HostVolume> read_volume_file(const std::string& path);

}  // namespace drover::agent::cli
