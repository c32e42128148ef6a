// Formats the outcomes of a what-if. The worst outcome comes first.
#pragma once

#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {

[[nodiscard]] std::string what_if_text(const std::vector<WhatIfOutcome>& outcomes);
[[nodiscard]] std::string what_if_json(const std::vector<WhatIfOutcome>& outcomes);
[[nodiscard]] std::string what_if_timeline(const WhatIfOutcome& outcome);

}  // namespace drover::sim
