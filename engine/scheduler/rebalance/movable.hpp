// Which allocations a rebalance may move. The planner asks, and the leader asks again at each move.
#pragma once

#include <map>
#include <string>

#include "engine/schema/rebalance.pb.h"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// Returns null if the allocation may move.
[[nodiscard]] const char* reason_to_stay(const state::StateView& view,
                                         const state::AllocationRow& row);

[[nodiscard]] schema::Move new_move(const state::StateView& view, const state::AllocationRow& row,
                                    const schema::Node& target, const std::string& gain);

// A replacement that starts while the old allocation runs needs room of its own in their quota.
class MoveQuotas {
public:
    explicit MoveQuotas(const state::StateView& view) : view_{view} {}

    // Returns why the quota does not let the allocation move now, or an empty string.
    [[nodiscard]] std::string obstacle(const state::AllocationRow& row);
    // Its move has begun, and the replacement is not placed yet.
    void reserve(const state::AllocationRow& row);

private:
    // Returns null if the move needs no room.
    [[nodiscard]] state::QuotaLedger* ledger_for(const state::AllocationRow& row);

    const state::StateView& view_;
    std::map<std::string, state::QuotaLedger> ledgers_;  // by quota
};

}  // namespace drover::scheduler
