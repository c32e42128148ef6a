// Formats a comparison of downtime as text or as JSON.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"
#include "sim/tools/downtime/comparison.hpp"

namespace drover::sim::downtime {

// Returns one sentence with the job and its times.
[[nodiscard]] std::string case_text(const Comparison& comparison, const Case& one);
[[nodiscard]] std::string failed_run_text(const FailedRun& run);
[[nodiscard]] std::string replay_command(const Comparison& comparison, std::uint64_t seed);

// The totals, the number of cases for each reason, and what was not judged.
[[nodiscard]] std::string summary_text(const Comparison& comparison);
// Every failure, then the summary and the verdict. `lists_all` adds the explained cases, and the
// processes of each job that fails.
[[nodiscard]] std::string report_text(const Comparison& comparison, bool lists_all);
[[nodiscard]] schema::JsonValue report_json(const Comparison& comparison);

}  // namespace drover::sim::downtime
