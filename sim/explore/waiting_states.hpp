// Finds the moments of a run at which a job waits in a way in which it has not waited before.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"

namespace drover::sim {

enum class WaitKind : std::uint8_t { drain, rollout, restart, claim, migration, disconnect };
inline constexpr std::array<std::string_view, 6> wait_kind_names{
    "drain", "rollout", "restart", "claim", "migration", "disconnect"};

struct WaitingState {
    Duration at{};
    std::vector<std::string_view> kinds;  // a job may wait for several things at once
    std::shared_ptr<const schema::Job> job;
    bool has_deployment{};
    std::vector<std::uint32_t> nodes;  // those that the wait is about
    std::string description;           // of the job's allocations
};

struct WaitSurvey {
    RunReport baseline;
    std::vector<WaitingState> states;  // in the order of time
};

// Runs the scenario, and looks for waits until that time. Two states are the same if they differ
// only in names, times and the number of allocations that are alike.
[[nodiscard]] WaitSurvey survey_waits(const Scenario& scenario, std::uint64_t seed, Duration until);

}  // namespace drover::sim
