// The one rule for "may this allocation still run?". An order to stop frees nothing. An allocation
// holds its name and its resources until one of these happens:
//
// - Its node reports the end.
// - Its node is away, and its group has no stop_on_client_after. It is then given up.
// - It is fenced: the leader has seen the time for stop_on_client_after elapse
//   (control/fences.hpp), or an operator has declared the machine to be off.
//
// A successor, a time of day and a missing job or node row are no evidence. The evidence is in the
// allocation's own row, so garbage collection must keep every row for which may_still_run() holds.
// A restore may drop such a row, and then leaves an UnconfirmedNode in its place.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

// Whether the node is down, disconnected or removed.
[[nodiscard]] bool is_away(const Tables& tables, const Uuid& node);

// The servers have ordered its stop, and expect its node to report the end.
[[nodiscard]] inline bool is_stopping(const AllocationRow& row) {
    return row.server_terminal() && !row.client_terminal();
}
// Returns nothing unless the allocation's group has stop_on_client_after.
[[nodiscard]] std::optional<Duration> time_to_stop_alone(const AllocationRow& row);
// It was stopped or lost, and only its node's report or a fence can end it.
[[nodiscard]] bool needs_fence(const AllocationRow& row);
// It was stopped or lost, and its row alone does not show that it has ended.
[[nodiscard]] inline bool is_ending(const AllocationRow& row) {
    return is_stopping(row) || (row.client_status == ClientStatus::lost && needs_fence(row));
}
[[nodiscard]] std::vector<AllocationPtr> ending_allocations(const Tables& tables);

[[nodiscard]] bool may_still_run(const Tables& tables, const AllocationRow& row);
// The same question for the writer of a volume whose node has not unmounted it. Two writers would
// destroy data, so such an allocation is never simply given up.
[[nodiscard]] bool may_still_write(const AllocationRow& row);

// The key of Derived::ending_by_name. Different names may share it.
[[nodiscard]] std::uint64_t name_hash(const AllocationRow& row);

// Returns the first node that may have mounted any volume since the restored snapshot, or null.
[[nodiscard]] UnconfirmedNodes::Pointer node_with_unknown_volumes(const Tables& tables);

}  // namespace drover::state
