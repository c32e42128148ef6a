// Unpacks and verifies the archive that `nomad operator snapshot save` writes.
#pragma once

#include <ostream>
#include <string_view>

#include "engine/migration/snapshot_import.hpp"

namespace drover::io {

[[nodiscard]] inline bool is_nomad_snapshot(std::string_view file) {
    return file.starts_with("\x1f\x8b");
}

// `keys` may be null. `notes` receives the progress about once a second, and names the skipped
// records.
[[nodiscard]] Result<migration::ImportedCluster> read_nomad_snapshot(
    std::string_view file, const migration::KeyConversion* keys, std::ostream& notes);

}  // namespace drover::io
