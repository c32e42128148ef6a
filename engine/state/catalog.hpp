// Look-ups in the catalogue of services.
#pragma once

#include <cstdint>
#include <string_view>

#include "engine/state/tables.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::state {

// By their ids.
[[nodiscard]] TableOf<Services>::Range instances_of(const Tables& tables, const JobKey& service);
[[nodiscard]] ServicesByAllocation::Range instances_of(const Tables& tables,
                                                       const Uuid& allocation);

// Changes whenever the node's instances may have been dropped without its knowledge: it was down,
// the cluster had no catalogue yet, or a snapshot was restored. 0 while there is no catalogue.
[[nodiscard]] std::uint64_t catalog_epoch(const Tables& tables, const schema::Node& node);

// Null where the job has no such group.
[[nodiscard]] const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name);

}  // namespace drover::state
