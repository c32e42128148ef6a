// Repeats one run with a crash after every write, sync and send, and with every legal outcome on
// the disk.
#pragma once

#include <string>
#include <vector>

#include "sim/run/sweep.hpp"

namespace drover::sim {

struct CrashCase {
    std::string target;  // such as "server(2)"
    std::uint64_t point{}, kept_writes{};
    Duration at{};

    // Returns the verb and the keys of the timeline step that causes this crash.
    [[nodiscard]] std::string step() const;
};

struct CrashSurvey {
    RunReport baseline;  // the run without a crash
    std::uint64_t points{};
    std::vector<CrashCase> cases;
};
// Lists the crash points of the chaos phases. A point with n unsynced writes has n + 1 cases,
// because the store keeps whole batches in their order.
[[nodiscard]] CrashSurvey survey_crash_points(const Scenario& scenario, std::uint64_t seed);

using CrashResults = CaseResults<CrashCase>;
// The results do not depend on the number of threads.
[[nodiscard]] CrashResults try_crashes(const Scenario& scenario, std::uint64_t seed,
                                       const std::vector<CrashCase>& cases,
                                       const SweepOptions& options, const Progress& progress = {});

}  // namespace drover::sim
