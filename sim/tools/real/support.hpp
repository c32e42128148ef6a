// Says what real agents cannot do of a scenario.
#pragma once

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct RealSupport {
    std::set<std::string> obstacles;  // such as "the verb jump-clock"; the scenario cannot run
    std::set<std::string> replaced;   // settings for which the real machines have their own values
};

[[nodiscard]] RealSupport real_support(const Scenario& scenario);

}  // namespace drover::sim
