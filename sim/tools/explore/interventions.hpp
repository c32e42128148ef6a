// The operator's actions and the faults that are tried in a waiting state.
#pragma once

#include "sim/tools/explore/waiting_states.hpp"

namespace drover::sim {

// `text` is the verb and the keys of a timeline step, such as "drain, target: node(2), for: 40s".
struct TimedStep {
    Duration at{};
    std::string text;
};

// Its times count from its beginning. Whatever takes capacity away gives it back, so that the
// cluster must converge afterwards.
using Intervention = std::vector<TimedStep>;

// Two interventions in a row have ended after this time.
inline constexpr Duration intervention_horizon = std::chrono::seconds{75};

// The state's remedies come last.
[[nodiscard]] std::vector<Intervention> interventions_for(const WaitingState& state,
                                                          const Scenario& scenario);

}  // namespace drover::sim
