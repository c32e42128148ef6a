// What a job file says about starting a replacement before the old allocation stops.
#pragma once

#include <string>

#include "engine/schema/job.pb.h"

namespace drover::schema {

// Returns why two allocations of one name must not run together, or an empty string if they may.
[[nodiscard]] std::string overlap_obstacle(const TaskGroup& group);

[[nodiscard]] bool has_surge(const Job& job);
// Whether the job has an attribute for surges or rebalancing, which need feature level 5.
[[nodiscard]] bool has_move_settings(const Job& job);

}  // namespace drover::schema
