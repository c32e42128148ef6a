// Reads the conditions under `check.always`, `check.sometimes` and `check.eventually`.
#pragma once

#include <string_view>
#include <vector>

#include "sim/scenario/reader/section.hpp"

namespace drover::sim {

// Throws ReadingError.
[[nodiscard]] std::vector<Assertion> read_assertions(Section& section, std::string_view key);

}  // namespace drover::sim
