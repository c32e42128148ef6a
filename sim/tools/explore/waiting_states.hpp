// Finds the moments of a run at which a job waits in a way in which it has not waited before.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"

namespace drover::sim {

struct WaitingState {
    Duration at{};
    // A job may wait for several things at once: its handovers, and then the kinds of its waits.
    std::vector<std::string_view> kinds;
    std::shared_ptr<const schema::Job> job;
    bool has_deployment{};
    std::vector<std::uint32_t> nodes;          // those that the wait is about
    std::string description;                   // of the job's allocations
    std::vector<std::string_view> remedies{};  // the kinds of the engine's waits
};

struct WaitSurvey {
    RunReport baseline;
    std::vector<WaitingState> states;  // in the order of time
};

// Runs the scenario, and looks for waits until that time. Two states are the same if they differ
// only in names, times and the number of allocations that are alike.
[[nodiscard]] WaitSurvey survey_waits(const Scenario& scenario, std::uint64_t seed, Duration until);

}  // namespace drover::sim
