// Stores an ID, such as the node ID, in a file of its own.
#pragma once

#include <filesystem>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

// Returns the UUID in the file, or generates and stores one if the file is missing. If the file is
// corrupt, the error message ends with `remedy`.
[[nodiscard]] Result<Uuid> load_identity(const std::filesystem::path& file,
                                         const std::string& remedy);

}  // namespace drover::agent
