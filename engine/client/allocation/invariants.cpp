// The invariants of an allocation runner. See base/invariant.hpp.
#include "engine/client/allocation/allocation_runner.hpp"

namespace drover::client {

BrokenInvariant AllocationRunner::broken_invariant() const {
    for (const auto& [name, task] : tasks_) {
        if (auto broken = task.broken_invariant()) return "task " + name + ": " + *broken;
    }
    const bool has_process = tasks_.any(&TaskRunner::is_running);
    if (has_process && !setup_.may_have_files()) return "a task runs without a directory";
    if (has_process && setup_.is_network_released()) return "a task runs without its network";
    if (client_status_ == "complete" && !tasks_.all_dead())
        return "it is complete before its tasks";
    // A quarantined allocation has lost its stored status.
    if (client_status_ == "pending" && has_process && !is_quarantined())
        return "it is pending while a task runs";
    if (tasks_.all_dead() && client_status_ != "complete" && client_status_ != "failed")
        return "it is " + client_status_ + " after its last task has ended";
    if (is_removed() && !shutdown_.is_requested()) return "it is removed, but not stopped";
    if (gone()) return "its runner has outlived its removal";
    return std::nullopt;
}

}  // namespace drover::client
