// Starts and cancels the rolling restart of a job. Each marked allocation requests a restart slot
// (restart_turns.cpp), and its report removes the mark once it is healthy again.
#include <set>

#include "engine/base/sometimes.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/allocation_range.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/copied.hpp"

namespace drover::state {

Result<void> apply_body(Context& context, const schema::JobRestart& body) {
    using schema::Allocation;
    const JobKey key{body.namespace_(), body.job_id()};
    const std::set<std::string_view> groups{body.groups().begin(), body.groups().end()};
    for (const AllocationPtr& row : copied(allocations_of(context.tables(), key))) {
        if (!groups.empty() && !groups.contains(row->body.task_group())) continue;
        const bool was_marked = row->body.job_restart() != 0;
        const bool restarts = !body.cancel() && !row->terminal() &&
                              (was_marked || row->client_status == ClientStatus::running);
        if (!restarts && !was_marked) continue;
        SOMETIMES("state.job_restart_changed");
        AllocationChange change;
        change.set(Allocation::kJobRestartFieldNumber, restarts ? context.index() : 0)
            .set(Allocation::kModifyIndexFieldNumber, context.index())
            .set(Allocation::kAllocModifyIndexFieldNumber, context.index());
        // An allocation that failed in an earlier restart no longer holds up the others.
        if (row->terminal()) change.set(Allocation::kRestartGrantedFieldNumber, std::uint64_t{0});
        context.write.put_allocation(
            make_allocation_row(change.applied_to(row->body), row->usage, row->job));
    }
    context.touch_turns(key);
    return {};
}

}  // namespace drover::state
