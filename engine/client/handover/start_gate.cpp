#include "engine/client/handover/start_gate.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/client/task/task_events.hpp"

namespace drover::client {

void StartGate::take_list(const schema::AllocationList& list, const Runners& runners) {
    has_list_ = has_new_list_ = true;
    allow_overlap_ = list.allow_overlap();
    remote_waits_.clear();
    for (const schema::StartWait& wait : list.waits()) {
        const auto runner = runners.find(Uuid::from_raw(wait.allocation_id()).value_or(Uuid{}));
        if (runner != runners.end() && !runner->second.setup().may_have_files())
            remote_waits_.emplace(runner->first, wait);
    }
}

void StartGate::add_waits(schema::NodeWork& query) const {
    for (const auto& [id, wait] : remote_waits_) *query.add_waits() = wait;
    // The allocations of a new list have not met the gate yet.
    query.set_awaits_overlap(!allow_overlap_ && (has_new_list_ || !waiting_.empty()));
}

std::optional<StartObstacle> StartGate::obstacle(const Assignment& assignment,
                                                 std::optional<Uuid> other_writer,
                                                 const Turn& turn) const {
    if (const auto remote = remote_waits_.find(assignment.id()); remote != remote_waits_.end()) {
        return StartObstacle{Uuid::from_raw(remote->second.holder_id()).value_or(Uuid{}),
                             remote->second.reason()};
    }
    if (auto local = held_.obstacle(assignment, *turn.config.node, allow_overlap_)) return local;
    if (!other_writer) return std::nullopt;
    return StartObstacle{*other_writer, "waits for allocation " +
                                            other_writer->text().substr(0, 8) +
                                            " to end, which holds a host volume"};
}

bool StartGate::admits(AllocationRunner& runner, std::optional<Uuid> other_writer, Turn& turn) {
    const Uuid& id = runner.assignment().id();
    if (runner.setup().may_have_files() || runner.shutdown().is_requested() ||
        runner.tasks().all_dead()) {
        waiting_.erase(id);
        return runner.setup().may_have_files();
    }
    auto found = obstacle(runner.assignment(), other_writer, turn);
    // Only a list says whether the cluster allows overlap, so no obstacle counts before the first.
    if (found && !has_list_) {
        SOMETIMES("client.obstacle_before_first_list");
        found.reset();
    }
    if (!found && has_list_) {
        waiting_.erase(id);
        return true;
    }
    if (std::exchange(waiting_[id], found) != found && found) {
        for (auto& [name, task] : runner.tasks()) {
            if (!task.is_dead()) task.note(events::waiting(found->reason, found->holder), turn);
        }
    }
    return false;
}

void StartGate::wake(std::set<Uuid>& allocations) {
    const bool has_released = held_.take_release();
    if (!std::exchange(has_new_list_, false) && !has_released) return;
    for (const auto& [id, obstacle] : waiting_) allocations.insert(id);
}

}  // namespace drover::client
