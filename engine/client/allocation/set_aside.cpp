// Allocations that the node stops on its own and whose files it keeps: orphans, which are missing
// from a restored cluster state, and the stand-ins of quarantined allocations.
#include <utility>

#include "engine/client/core/core.hpp"
#include "engine/client/records/quarantine.hpp"

namespace drover::client {
namespace {

constexpr const char* orphan_reason =
    "the cluster's state was replaced by one that does not have this allocation";

std::string title_of(const Assignment& assignment) {
    const std::string& name = assignment.allocation()->name();
    return "allocation " + assignment.id().text() + (name.empty() ? "" : " (" + name + ")");
}

}  // namespace

// The tasks are marked failed, not complete, so that servers that list the allocation replace it.
void AllocationRunner::fail_all(const std::string& reason, Turn& turn) {
    shutdown_.request_now({.includes_poststop = true, .skips_delays = true}, turn.now);
    server_wait_.end_doubt();
    tasks_.fail_setup(reason, assignment_, turn);
}

void AllocationRunner::orphan(Turn& turn) {
    orphaned_ = true;
    save(turn);
    fail_all(orphan_reason, turn);
    turn.report(Severity::warning, title_of(assignment_) + " is stopped: " + orphan_reason +
                                       ". Its files stay in " + turn.config.alloc_dir + "/" +
                                       assignment_.id().text() +
                                       " until `drover node gc` removes them");
}

void AllocationRunner::adopt(Turn& turn) {
    if (std::exchange(orphaned_, false)) save(turn);
}

void AllocationRunner::resume_set_aside(Turn& turn) {
    if (!is_quarantined()) return fail_all(orphan_reason, turn);
    save(turn);
    fail_all(quarantine_reason_, turn);
    turn.report(Severity::error, title_of(assignment_) + " has failed: " + quarantine_reason_);
    turn.ask(AnnounceServices{assignment_.id(), {}});
}

void Client::Core::drop(AllocationRunner& runner, const schema::AllocationList& list, Turn& turn) {
    if (runner.is_orphaned() || runner.is_removed()) return;
    const Assignment& assignment = runner.assignment();
    // An allocation newer than the servers' state means that their disks were rolled back.
    const bool is_ahead = list.has_origin() &&
                          assignment.allocation()->create_index() > list.origin().applied_index();
    if ((ownership_.state_replaced() || is_ahead) && runner.setup().may_have_files())
        return runner.orphan(turn);
    if (!runner.tasks().all_dead()) {
        turn.report(Severity::info, title_of(assignment) +
                                        " was collected by the servers: it is stopped, and its "
                                        "files are removed");
    }
    runner.remove(turn);
}

void Client::Core::add_stand_in(const schema::Allocation& allocation, SharedJobPtr job,
                                const std::string& reason, Turn& turn) {
    const Uuid id = *Uuid::from_raw(allocation.id());
    records::StoredAllocation original;
    *original.record.mutable_allocation() = allocation;
    original.job = std::move(job);
    const records::StoredAllocation made = quarantine::stand_in(id, original, reason);
    jobs_.hold(made.job, turn);
    restore_runner(made, turn.now).recover(turn);
    touched_.insert(id);
}

}  // namespace drover::client
