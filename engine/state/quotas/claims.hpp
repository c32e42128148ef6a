// Says what one allocation counts against a quota, also after it was stopped or has ended.
#pragma once

#include <cstdint>

#include "engine/state/tables.hpp"

namespace drover::state {

class StateView;

// An allocation without a limit for its memory counts with this many MiB of memory_max, which is
// more than any limit.
inline constexpr std::int64_t unlimited_memory_mb = std::int64_t{1} << 40;

// Returns what the allocation takes while it runs.
[[nodiscard]] Consumption size_of(const AllocationRow& row);

// Allocations of one name are the same instance only if they also have the same role.
enum class InstanceRole : std::uint8_t { holder, canary, surge };
[[nodiscard]] InstanceRole role_of(const schema::Job& job, bool is_canary, bool is_surge);
[[nodiscard]] InstanceRole role_of(const AllocationRow& row);

// Whether an allocation starts only after the earlier ones of its name have ended. It then counts
// once with them.
[[nodiscard]] bool starts_after_predecessors(const Tables& tables, const schema::TaskGroup& group,
                                             InstanceRole role);

// Whether the allocation belongs in Derived::unsettled_by_job. This holds for every row that counts
// differently than consumption_of() says.
[[nodiscard]] bool is_unsettled(const AllocationRow& row);

// What a terminal allocation leaves of its instance.
struct Vacancy {
    bool is_final{};  // the instance has finished or has failed for good, and keeps its name
    // A replacement is due, and keeps the room while the group has fewer other instances than this.
    std::int64_t due_below{};
    std::uint64_t decided_at{};  // the index at which the servers last changed the allocation
    bool is_wanted{};            // it is neither stopped nor forgotten, so a scale-down may keep it
};
// Room that was free may have been taken. So a replacement that has once ceased to be due never
// keeps room again: it waits like new work. `job` is the current version, and may be null.
[[nodiscard]] Vacancy vacancy_of(const Tables& tables, const JobPtr& job, const AllocationRow& row);

// Whether the allocation has failed without an attempt left, and the revert of its deployment is to
// replace it.
[[nodiscard]] bool is_due_by_revert(const StateView& view, const AllocationRow& row);

}  // namespace drover::state
