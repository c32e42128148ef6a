// Finds what this release treats differently from the previous one.
#pragma once

#include <string>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

struct ChangedBehaviour {
    std::string kind;  // job or quota
    std::vector<std::string> names;
    std::string change;
};

[[nodiscard]] std::vector<ChangedBehaviour> changed_behaviour(const state::StateView& view);
[[nodiscard]] std::vector<std::string> jobs_with_templates(const state::StateView& view);

}  // namespace drover::sim
