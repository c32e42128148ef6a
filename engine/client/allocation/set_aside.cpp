// Allocations that the node stops on its own and whose files it keeps: orphans, which are missing
// from a restored cluster state, and the stand-ins of quarantined allocations.
#include <utility>

#include "engine/client/allocation/allocation_runner.hpp"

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

void AllocationRunner::drop(bool is_state_replaced, Turn& turn) {
    if (is_orphaned() || is_removed()) return;
    if (is_state_replaced && setup_.may_have_files()) return orphan(turn);
    if (!tasks_.all_dead()) {
        turn.report(Severity::info, title_of(assignment_) +
                                        " was collected by the servers: it is stopped, and its "
                                        "files are removed");
    }
    remove(turn);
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

}  // namespace drover::client
