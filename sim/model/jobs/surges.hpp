// "The old allocation stops when its replacement is healthy." See max_surge in the manual.
#pragma once

#include "sim/model/jobs/obligations.hpp"

namespace drover::sim::model {

// It is healthy or runs without a verdict, its node is in reach, and it has no order to leave.
[[nodiscard]] bool still_serves(const Fleet& fleet, const Instance& one);
// Whether a block with this max_surge protects the allocation.
[[nodiscard]] bool gets_surge(const Fleet& fleet, const Instance& one, std::int32_t max_surge);
[[nodiscard]] bool is_asked_to_move(const Fleet& fleet, const Instance& one);
[[nodiscard]] bool is_ready_surge(const Instance& surge);
// Whether the drain, move or rollout that the surge belongs to still goes on.
[[nodiscard]] bool has_purpose(const Fleet& fleet, const JobRecords& records,
                               const Instance& surge);
[[nodiscard]] Obligations surge_obligations(const Fleet& fleet, const JobRecords& records);

}  // namespace drover::sim::model
