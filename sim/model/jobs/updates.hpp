// Decides whether a new version of a job can update an allocation in place.
#pragma once

#include <string_view>

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// Serializes what the user has written, without what the servers add to a version.
[[nodiscard]] std::string specification_of(schema::Job job);
// Both versions must have the group.
[[nodiscard]] bool has_same_tasks(const schema::Job& one, const schema::Job& other,
                                  std::string_view group);
// The tasks are the same, and the allocation's node meets the constraints of `job`.
[[nodiscard]] Fit::Answer may_stay(const Fleet& fleet, const Instance& instance,
                                   const schema::Job& job);

}  // namespace drover::sim::model
