// Judges the plan of a rebalance by docs/guides/rebalance.md.
#pragma once

#include "engine/schema/rebalance.pb.h"
#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

[[nodiscard]] bool may_rebalance(const Fleet& fleet, const JobRecords& records,
                                 const Instance& one);

struct RebalanceCase {
    Fleet fleet;
    Instances movable{};
    Instances tried{};  // of these, the ones for which the model looks for a missed move
    std::vector<PlacementRequest> blocked{};  // one for each group that waits for capacity
};

// Returns what is wrong with the plan for this one goal, or "".
[[nodiscard]] std::string wrong_rebalance(const RebalanceCase& cluster, std::string_view goal,
                                          const schema::Rebalance& plan);

}  // namespace drover::sim::model
