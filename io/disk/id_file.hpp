// Who this machine is, kept in a file of its own.
#pragma once

#include <filesystem>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

// The UUID in the file, minted when there is no file. A damaged one is refused with the remedy.
[[nodiscard]] Result<Uuid> load_identity(const std::filesystem::path& file,
                                         const std::string& remedy);

}  // namespace drover::agent
