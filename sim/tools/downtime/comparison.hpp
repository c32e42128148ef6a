// Runs one script on two releases, and judges where the second has longer downtime.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/downtime/shortage.hpp"

namespace drover::sim::downtime {

// Elections, heartbeats and restarts have random delays, which differ between two runs.
inline constexpr Duration tolerance = std::chrono::seconds{5};

// A job that is short for more than the tolerance longer under the second release.
struct Case {
    std::uint64_t seed{};
    Job job;
    Measure measure{};
    Shortage before, after;
    Reason reason{};  // the one that explains most; `none` fails the comparison
    JobRecord record_before{}, record_after{};  // only if it fails
};

// A run that has ended early, or in which this build has failed a built-in check. A recorded
// release may fail checks that were written after it.
struct FailedRun {
    std::uint64_t seed{};
    std::string release;
    Duration at{};
    std::string message;
};

struct Totals {
    Duration before{}, after{};
};

// Runs a script with its seed.
using Runner = std::function<Recording(const Script&)>;
// The release's engine must be there. `more` is further text for the scenario file.
[[nodiscard]] Runner runner_of(std::string release, std::string more = {});

struct Comparison {
    std::string from, to;  // each is a release number or HEAD
    std::uint64_t scripts{}, jobs{};
    std::array<Totals, measures.size()> totals{};
    std::vector<Case> cases{};
    std::vector<FailedRun> failed_runs{};
    std::uint64_t chance_cases{};  // had no reason, and did not recur with other random delays

    // The feature level that both releases have.
    [[nodiscard]] std::uint32_t level() const;
    // Draws the seed's script, and runs it on both releases.
    void add_seed(std::uint64_t seed);
    void add(const Script& script, const Runner& before, const Runner& after);

    [[nodiscard]] std::size_t count(Reason reason) const;
    [[nodiscard]] bool holds() const { return count(Reason::none) == 0 && failed_runs.empty(); }
};

// Returns nothing unless `after` is longer.
[[nodiscard]] std::optional<Reason> reason_for(const Shortage& before, const Shortage& after);

}  // namespace drover::sim::downtime
