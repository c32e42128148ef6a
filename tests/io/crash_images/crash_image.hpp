// Builds the files that a power failure can leave after recorded operations, and damages such
// files.
#pragma once

#include <map>
#include <span>

#include "engine/base/prng.hpp"
#include "tests/io/crash_images/file_seam.hpp"

namespace drover::io {

using Image = std::map<std::string, std::string>;  // contents by path

// What was synced stays. Of the other writes, each sector is kept or lost by itself, and each
// directory keeps a prefix of its unsynced changes. Without `prng`, everything is kept.
[[nodiscard]] Image crash_image(std::span<const FileOperation> operations, Prng* prng);

// Damages one file below `folder`, and returns a description of the damage.
std::string damage(Image& image, const std::string& folder, Prng& prng);

// Replaces the contents of the directory.
void write_image(const Image& image, const std::filesystem::path& directory);

}  // namespace drover::io
