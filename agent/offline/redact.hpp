// A snapshot file that may be shown to others: it can be inspected, but not restored.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent::offline {

// The same snapshot with every field emptied that the schema marks as secret. Sections whose
// records cannot be searched for such fields are emptied as a whole.
[[nodiscard]] Result<std::string> without_secrets(std::string_view snapshot);

}  // namespace drover::agent::offline
