// The one rule for "does this allocation serve?". Deployments, the disruption budget, drains, views
// and predictions all ask it. An allocation serves while all of these hold:
//
// - It has no order to stop, and its node is not known to be away.
// - Its main tasks and sidecars run, and none has got the signal to end.
// - The checks of its services and of their Connect proxies pass, as `on_update` counts them.
// - The services that it registers with the servers are in the catalog.
//
// A deployment's verdict "healthy" says that it once served for min_healthy_time. It is never
// withdrawn, so it says nothing about the present.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/time.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

[[nodiscard]] bool serves(const Tables& tables, const AllocationRow& row);

enum class ChecksSay : std::uint8_t { nothing, pass, fail };
// What the catalog alone shows. It knows no check in Consul, and not which check fails.
[[nodiscard]] ChecksSay checks_in_catalog(const Tables& tables, const AllocationRow& row,
                                          const schema::TaskGroup& group);

// A schedule or an operator keeps one of its main tasks from running, so it is not meant to serve.
[[nodiscard]] bool is_paused(const AllocationRow& row);

// Names a poststop task that has not ended although all other tasks have. It is empty otherwise.
[[nodiscard]] std::string remaining_poststop_task(const AllocationRow& row);

// Returns when an allocation that does not serve stopped serving, or 0 if it never served.
[[nodiscard]] WallTime served_until(const AllocationRow& row);
// Returns when the servers ordered its stop. No row stores that, so it is read from the events.
[[nodiscard]] WallTime stop_ordered_at(const AllocationRow& row);

}  // namespace drover::state
