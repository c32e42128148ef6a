// See start_gate.hpp.
#include "engine/client/handover/start_gate.hpp"

namespace drover::client {

void StartGate::take_list(const schema::AllocationList& list, const Runners& runners) {
    has_list_ = has_new_list_ = true;
    remote_waits_.clear();
    for (const schema::StartWait& wait : list.waits()) {
        const auto runner = runners.find(Uuid::from_raw(wait.allocation_id()).value_or(Uuid{}));
        if (runner != runners.end() && !runner->second.setup().may_have_files())
            remote_waits_.emplace(runner->first, wait);
    }
}

void StartGate::add_waits(schema::NodeWork& query) const {
    for (const auto& [id, wait] : remote_waits_) *query.add_waits() = wait;
}

bool StartGate::admits(AllocationRunner& runner, Turn& turn) {
    const Uuid& id = runner.assignment().id();
    if (runner.setup().may_have_files() || runner.shutdown().is_requested() ||
        runner.tasks().all_dead()) {
        waiting_.erase(id);
        return runner.setup().may_have_files();
    }
    const auto remote = remote_waits_.find(id);
    const std::string reason = remote != remote_waits_.end()
                                   ? remote->second.reason()
                                   : held_.obstacle(runner.assignment(), *turn.config.node);
    if (reason.empty() && has_list_) {
        waiting_.erase(id);
        return true;
    }
    if (std::exchange(waiting_[id], reason) != reason && !reason.empty())
        runner.tasks().note_progress("", "Waiting", "The task " + reason, turn);
    return false;
}

void StartGate::wake(std::set<Uuid>& allocations) {
    const bool has_released = held_.take_release();
    if (!std::exchange(has_new_list_, false) && !has_released) return;
    for (const auto& [id, reason] : waiting_) allocations.insert(id);
}

}  // namespace drover::client
