// Works out since when a group has had no instance that serves.
#pragma once

#include <span>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/state/view.hpp"

namespace drover::views {

// `rows` are the group's allocations, of which none serves. No row stores the result. Once garbage
// collection has taken the last allocation that served, the result is later than the truth.
[[nodiscard]] WallTime down_since(const state::StateView& view, const state::JobPtr& job,
                                  std::string_view group,
                                  std::span<const state::AllocationRow* const> rows);

}  // namespace drover::views
