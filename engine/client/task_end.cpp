// See task_end.hpp.
#include "engine/client/task_end.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"

namespace drover::client {

bool has_task_ended(const std::vector<AllocationSummary>& all, const Uuid& allocation,
                    const std::string& task) {
    const auto held = std::ranges::find(all, allocation, &AllocationSummary::id);
    if (held == all.end()) return true;
    const auto found = std::ranges::find(held->tasks, task, &TaskSummary::name);
    return found == held->tasks.end() || (found->state && found->state->state() == "dead");
}

}  // namespace drover::client
