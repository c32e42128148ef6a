// The built-in plugin `ext4`: a volume is a file system of a fixed size in an image file. The image
// is `path` with the suffix .img, and is mounted on `path`.
#pragma once

#include "agent/client/volumes/volume_plugins.hpp"

namespace drover::agent::volumes {

// It needs root, loop devices and e2fsprogs.
[[nodiscard]] bool supports_ext4();
// Creates, mounts or grows the file system, as needed.
[[nodiscard]] Result<Created> create_ext4(const std::string& path,
                                          const schema::HostVolume& volume);
[[nodiscard]] Result<void> delete_ext4(const std::string& path);

}  // namespace drover::agent::volumes
