// Which groups may run two allocations of one name together.
#pragma once

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// It has an exclusive volume, passes its data on, has stop_on_client_after, or is a CSI plugin.
[[nodiscard]] bool forbids_overlap(const schema::TaskGroup& group);
[[nodiscard]] bool allows_overlap(const schema::TaskGroup& group, bool by_default);

// Finds an allocation's group among the jobs that came with it. Returns null if they lack it.
[[nodiscard]] const schema::TaskGroup* listed_group(
    const google::protobuf::RepeatedPtrField<schema::Job>& jobs, const schema::Allocation& row);

}  // namespace drover::sim::model
