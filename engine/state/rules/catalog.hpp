// Lookups in the service catalog.
#pragma once

#include <cstdint>
#include <string_view>

#include "engine/state/tables.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::state {

// The instances are sorted by ID.
[[nodiscard]] TableOf<Services>::Range instances_of(const Tables& tables, const JobKey& service);
[[nodiscard]] ServicesByAllocation::Range instances_of(const Tables& tables,
                                                       const Uuid& allocation);

// Returns a number that changes whenever the node's instances may have been dropped without its
// knowledge: the node was down, the catalog was not enabled yet, or a snapshot was restored. It is
// 0 while the feature level has no catalog.
[[nodiscard]] std::uint64_t catalog_epoch(const Tables& tables, const schema::Node& node);

// Returns null if the job has no such group.
[[nodiscard]] const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name);

}  // namespace drover::state
