// The moves of the latest rebalance.
#pragma once

#include <algorithm>
#include <vector>

#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/rebalance.pb.h"
#include "engine/state/copied.hpp"
#include "engine/state/tables.hpp"

namespace drover::state {

inline constexpr std::uint32_t moves_max = 10'000;  // in one rebalance

[[nodiscard]] inline bool is_open(const schema::Move& move) {
    return status_of(move).is_any_of(schema::MoveStatus::pending, schema::MoveStatus::moving);
}

[[nodiscard]] inline std::vector<Moves::Pointer> moves_in_order(const Tables& tables) {
    std::vector<Moves::Pointer> moves = copied(tables.of<Moves>().all());
    std::ranges::sort(moves, {}, &schema::Move::position);
    return moves;
}

}  // namespace drover::state
