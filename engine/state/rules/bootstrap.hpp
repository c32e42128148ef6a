// Checks that ACL bootstrap runs only once, or once more after each reset.
#pragma once

#include <cstdint>

#include "engine/base/result.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

// `reset_index` is 0 if no reset was requested.
[[nodiscard]] Result<void> check_bootstrap(const Tables& tables, std::uint64_t reset_index);

}  // namespace drover::state
