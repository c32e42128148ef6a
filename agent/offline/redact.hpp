// Removes the secrets from a snapshot, so that it can be shared. The result cannot be restored.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent::offline {

// Returns the snapshot with every field cleared that the schema marks as secret. Sections that
// cannot be searched for such fields are emptied completely.
[[nodiscard]] Result<std::string> without_secrets(std::string_view snapshot);

}  // namespace drover::agent::offline
