// The first management token is made once, and once more for each reset.
#pragma once

#include <cstdint>

#include "engine/base/result.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

// `reset_index` is 0 where nobody asked for a reset.
[[nodiscard]] Result<void> check_bootstrap(const Tables& tables, std::uint64_t reset_index);

}  // namespace drover::state
