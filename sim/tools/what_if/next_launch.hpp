// Asks the scheduler whether the next child of a periodic or parameterized job would fit.
#pragma once

#include "engine/state/view.hpp"

namespace drover::sim {

struct LaunchShortage {
    std::int64_t blocked{};
    std::string reason{};
};

// The job's earlier children count as ended. `parent` may be null.
[[nodiscard]] LaunchShortage next_launch_of(const state::StateView& view,
                                            const state::JobPtr& parent, WallTime now);

}  // namespace drover::sim
