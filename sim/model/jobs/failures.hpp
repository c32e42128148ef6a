// The promises of the `reschedule` and `disconnect` blocks.
#pragma once

#include <optional>

#include "engine/base/time.hpp"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// It counts as failed for its reschedule policy.
[[nodiscard]] bool is_unhealthy_surge(const Instance& one);
[[nodiscard]] WallTime failed_at(const Instance& one);
// Returns the delay before the allocation's replacement.
[[nodiscard]] Duration reschedule_delay(const Instance& one);
[[nodiscard]] bool has_attempt_left(const Instance& one, WallTime at);
// A drain has stopped this batch work, which then counts as failed unless it finishes.
[[nodiscard]] inline bool is_drained_work(const Instance& one) {
    return one->desired_transition().migrate_disable_placement();
}

struct DisconnectRules {
    Duration lost_after{};
    bool replaces{};
    bool stops_alone{};
};
[[nodiscard]] DisconnectRules disconnect_rules_of(const Instance& one);
// Returns when the allocation became `unknown`, unless the servers have taken it back since.
[[nodiscard]] std::optional<WallTime> away_since(const Instance& one);
// The servers have marked it as lost, even if its node has reported its end since.
[[nodiscard]] bool was_lost(const Instance& one);
// The servers have stopped it, but still want its instance.
[[nodiscard]] bool needs_successor(const Instance& one);
// Returns from when on the servers must mark a live allocation as lost, if its node stays as it is.
[[nodiscard]] std::optional<WallTime> lost_from(const Fleet& fleet, const Instance& one);

}  // namespace drover::sim::model
