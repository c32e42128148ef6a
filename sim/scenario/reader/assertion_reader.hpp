// Reads the conditions under `check.always`, `check.sometimes` and `check.eventually`.
#pragma once

#include <string_view>
#include <vector>

#include "sim/scenario/reader/section.hpp"

namespace drover::sim {

// Throws ReadingError.
[[nodiscard]] std::vector<Assertion> read_assertions(Section& section, std::string_view key);

// Returns a condition for `check.sometimes` from each step that forces a fault site and is not
// optional, because a site that never fires proves nothing. `steps` begins with `timeline`.
[[nodiscard]] std::vector<Assertion> assertions_of_forced_sites(const YAML::Node& timeline,
                                                                const std::vector<Step>& steps);

}  // namespace drover::sim
