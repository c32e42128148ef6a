// Scores a node for an allocation: the mean of its packing, the job's anti-affinity, the penalty
// for an earlier failure, and the `affinity` and `spread` blocks.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

struct ScoreRules {
    bool packs{};                        // the scheduler algorithm is `binpack`, and not `spread`
    std::set<std::string> failed_nodes;  // the IDs of the nodes where predecessors have failed
    bool is_canary{};                    // a spread counts only the other canaries
    std::string surge_for{};             // a spread does not count what a surge will replace
};

// These return nothing if the job has a preference that the model leaves out.
[[nodiscard]] std::optional<double> affinity_score(const schema::Node& node,
                                                   const PlacementRequest& request);
[[nodiscard]] std::optional<double> score_of(const Fleet& fleet, const Host& host,
                                             const PlacementRequest& request,
                                             const ScoreRules& rules);

}  // namespace drover::sim::model
