// The invariants of an allocation runner. See base/invariant.hpp.
#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {

BrokenInvariant AllocationRunner::broken_invariant() const {
    for (const auto& [name, task] : tasks_) {
        if (auto broken = task.broken_invariant()) return "task " + name + ": " + *broken;
    }
    const bool has_process = tasks_.any(&TaskRunner::is_running);
    if (has_process && !setup_.may_have_files()) return "a task runs without a directory";
    if (has_process && setup_.is_network_released()) return "a task runs without its network";
    const schema::StoredEnum<schema::ClientStatus> status{client_status_};
    if (status == schema::ClientStatus::complete && !tasks_.all_dead())
        return "it is complete before its tasks";
    // A quarantined allocation has lost its stored status.
    if (status == schema::ClientStatus::pending && has_process && !is_quarantined())
        return "it is pending while a task runs";
    if (tasks_.all_dead() && !is_final(status))
        return "it is " + client_status_ + " after its last task has ended";
    if (is_removed() && !shutdown_.is_requested()) return "it is removed, but not stopped";
    if (gone()) return "its runner has outlived its removal";
    return std::nullopt;
}

}  // namespace drover::client
