// Repeats and shrinks a failing run in child processes, for `sim shrink` and `sim hunt`.
#pragma once

#include <functional>
#include <string>

#include "sim/cli/shared.hpp"
#include "sim/tools/shrink/shrink.hpp"

namespace drover::sim {

// A child process passes its outcome to the parent as this text.
[[nodiscard]] std::string outcome_text(const RunReport& report);
[[nodiscard]] Outcome parse_outcome(const std::string& text);
// Returns the outcome of a run whose child process has crashed or has used up its time.
[[nodiscard]] Outcome outcome_of_death(const Error& error);
[[nodiscard]] Outcome isolated_run(const Scenario& scenario, std::uint64_t seed, Duration limit);
// Prints its progress. `run_limit` is the time for each candidate.
[[nodiscard]] Shrunk shrink_isolated(const OneRun& one, const Outcome& outcome, Duration run_limit,
                                     const std::function<bool()>& has_time);

// Returns a text such as "steps=2 loads=1".
[[nodiscard]] std::string size_text(const Document& scenario);
// Returns the lines that begin the file of a failing scenario.
[[nodiscard]] std::string failure_comment(const Outcome& outcome);

}  // namespace drover::sim
