// The built-in plugin `mkdir`: a volume is a directory, with the parameters mode, uid and gid.
#pragma once

#include "agent/client/volumes/volume_plugins.hpp"

namespace drover::agent::volumes {

// Whether the volume has existed before, so that missing data is an error.
[[nodiscard]] bool must_exist(const schema::HostVolume& volume);
[[nodiscard]] Result<Created> create_directory(const std::string& path,
                                               const schema::HostVolume& volume);

}  // namespace drover::agent::volumes
