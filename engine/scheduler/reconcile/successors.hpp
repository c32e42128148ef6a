// An allocation keeps the link to its replacement after that one has stopped or was collected, so
// the link alone does not say that the instance has moved on.
#pragma once

#include <set>

#include "engine/state/view.hpp"

namespace drover::scheduler {

// Says whether the last allocation in the chain of its replacements is still desired.
[[nodiscard]] inline bool has_successor(const state::StateView& view,
                                        const state::AllocationRow& row) {
    std::set<Uuid> seen;
    state::AllocationPtr last;
    for (Uuid next = state::to_uuid(row.body.next_allocation());
         next != Uuid{} && seen.insert(next).second;
         next = state::to_uuid(last->body.next_allocation())) {
        last = view.allocation(next);
        if (!last) return false;
    }
    return last && !last->server_terminal();
}

}  // namespace drover::scheduler
