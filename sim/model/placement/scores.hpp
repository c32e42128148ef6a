// Scores a node for an allocation: the mean of its packing, the job's anti-affinity, the penalty
// for an earlier failure, and the `affinity` and `spread` blocks.
#pragma once

#include <map>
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

// Both scores are absent if the job has a preference that the model leaves out.
[[nodiscard]] std::optional<double> affinity_score(const schema::Node& node,
                                                   const PlacementRequest& request);

// Scores the nodes of one fleet for one request. The request and the rules must outlive it.
class Scorer {
public:
    Scorer(const Fleet& fleet, const PlacementRequest& request, const ScoreRules& rules);

    [[nodiscard]] std::optional<double> score_of(const Host& host) const;

private:
    struct Spread {
        const schema::Spread* block{};
        std::map<std::string, std::int32_t> counts{};  // of the group's allocations, by value
    };
    [[nodiscard]] std::optional<double> spread_score(const Host& host) const;

    const PlacementRequest& request_;
    const ScoreRules& rules_;
    std::map<std::string, Spread> spreads_;  // by attribute
    double weights_{};
};

}  // namespace drover::sim::model
