// Runs a seed, and writes it as one self-contained HTML page.
#pragma once

#include <string>
#include <string_view>

#include "sim/run/run.hpp"

namespace drover::sim {

struct TimelinePage {
    RunReport report;
    std::string html;
};

// The page stays under 5 MB. If the run has more events than fit, the least important and oldest
// ones are only counted.
[[nodiscard]] TimelinePage record_timeline(const Scenario& scenario, std::uint64_t seed,
                                           const RunProgress& progress = {});

// The build generates this from the files in page/. The run's data replaces its "@RUN@".
[[nodiscard]] std::string_view timeline_template();

}  // namespace drover::sim
