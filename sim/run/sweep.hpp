// Many runs: scenarios times seeds, on as many threads as asked for; a single run has them all.
// What is reported does not depend on the number of threads.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct SweepOptions {
    unsigned threads{1};
    bool twice{};            // run every seed a second time; another hash is a failure
    std::ostream* trace{};   // only where there is a single run
    RunProgress progress{};  // of the run, where there is a single one
    bool keep_going{};       // run all seeds, also after a failure
};

// The sum of all runs of one scenario, up to and with its first failure.
struct SweepReport {
    SeedRange seeds;
    std::uint64_t runs{};
    std::uint64_t hash{};
    std::uint64_t events{};
    Duration simulated{};
    Duration wall{};  // spent in runs, added up
    Marks marks;
    Coverage coverage;
    std::string refusals;  // of the first run that has passed despite some
    // The run with the lowest seed that was not as expected, or what was never seen in any run.
    std::optional<RunReport> failure;
    std::vector<RunReport> later_failures;  // with keep_going
    // Of a sweep of one run: that run.
    std::optional<RunReport> only;
};

using Progress = std::function<void(std::uint64_t done, std::uint64_t all)>;

[[nodiscard]] SweepReport sweep(const Scenario& scenario, SeedRange seeds,
                                const SweepOptions& options, const Progress& progress = {});

template <class Case>
struct CaseResults {
    std::uint64_t tried{};  // without keep_going, the cases up to and with the first failure
    std::vector<std::pair<Case, RunReport>> failures;
};
// Returns the report of a case that has failed. `thread` is below SweepOptions::threads.
using TryCase = std::function<std::optional<RunReport>(std::uint64_t index, unsigned thread)>;
// Tries the cases below `count` in parallel. The results do not depend on the number of threads.
[[nodiscard]] CaseResults<std::uint64_t> try_cases(const Scenario& scenario, std::uint64_t count,
                                                   const SweepOptions& options,
                                                   const Progress& progress,
                                                   const TryCase& try_case);

}  // namespace drover::sim
