// Starts an imported cluster, makes the changes of each case, and waits until it has settled.
#pragma once

#include <functional>

#include "sim/tools/what_if/changes.hpp"
#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {

struct WhatIfPosition {
    unsigned seed{};
    std::size_t cases_done{}, cases{};
    Duration simulated{};
};
// Runs once for each simulated second.
using WhatIfProgress = std::function<void(const WhatIfPosition&)>;

// Returns the worst outcome first. Fails if the servers refuse a change.
[[nodiscard]] Result<std::vector<WhatIfOutcome>> run_what_if(const WhatIf& what_if,
                                                             const WhatIfProgress& progress = {});

}  // namespace drover::sim
