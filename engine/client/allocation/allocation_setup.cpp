#include "engine/client/allocation/allocation_setup.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/allocation/group_network.hpp"
#include "engine/client/task/task_events.hpp"

namespace drover::client {

// A completed build gets no write of its own, which would double the cost of an allocation. The
// directory exists if a task has started in it, and otherwise it can be built again.
AllocationSetup::AllocationSetup(const records::StoredAllocation& stored) {
    const auto has_started = [](const auto& task) { return task.second.attempt() > 0; };
    if (stored.record.directory_built() || std::ranges::any_of(stored.tasks, has_started))
        state_ = Ready{};
}

void AllocationSetup::recover(const TaskSet& tasks, const Assignment& assignment, Turn& turn) {
    if (!is<Ready>() || tasks.all_dead() || !has_own_network(assignment)) return;
    state_ = Restoring{};
    SOMETIMES("client.network_renewed");
    request_build(assignment, turn);
}

void AllocationSetup::follow_volumes(const Result<bool>& available, TaskSet& tasks,
                                     const Assignment& assignment, Turn& turn) {
    awaits_volumes_ = !available.value_or(false) && !is<Failed>() && !tasks.all_dead();
    if (available || !awaits_volumes_) return;
    // A task that is still running has its volumes, whatever the plugin says.
    if (tasks.any(&TaskRunner::is_recovering) || awaits_host()) return;
    awaits_volumes_ = false;
    fail(available.error().message, tasks, assignment, turn);
}

void AllocationSetup::advance(bool may_build, TaskSet& tasks, const Assignment& assignment,
                              Turn& turn) {
    if (const auto* const storing = std::get_if<Storing>(&state_)) {
        if (turn.journal.is_durable(storing->write)) {
            state_ = Waiting{};
        } else if (turn.journal.failure()) {
            SOMETIMES("client.allocation_not_stored");
            fail("the agent could not store the allocation: " + *turn.journal.failure(), tasks,
                 assignment, turn);
        }
    }
    if (!is<Waiting>() || !may_build || awaits_volumes_ || tasks.all_dead()) return;
    state_ = Building{};
    tasks.note_all(events::building_directory(), turn);
    request_build(assignment, turn);
}

void AllocationSetup::complete() {
    ENSURE(awaits_host());
    state_ = Ready{};
}

void AllocationSetup::fail(const std::string& reason, TaskSet& tasks, const Assignment& assignment,
                           Turn& turn) {
    state_ = Failed{has_directory()};
    tasks.fail_setup(reason, assignment, turn);
}

// This also holds in Waiting, because an earlier agent process may have requested the network.
bool AllocationSetup::release_network() {
    return !awaits_host() && !std::exchange(is_network_released_, true);
}

bool AllocationSetup::has_directory() const {
    const auto* const failed = std::get_if<Failed>(&state_);
    return failed != nullptr ? failed->has_directory : is_built();
}

std::optional<Uuid> AllocationSetup::data_source(const Assignment& assignment) const {
    if (has_directory()) return std::nullopt;  // first, because group() unpacks the assignment
    const auto& disk = assignment.group().ephemeral_disk();
    if (!disk.sticky() && !disk.migrate()) return std::nullopt;
    return Uuid::from_raw(assignment.allocation()->previous_allocation());
}

void AllocationSetup::request_build(const Assignment& assignment, Turn& turn) const {
    turn.ask(PrepareGround{assignment.id(), assignment.task_names(), assignment.allocation(),
                           group_network(turn.config, assignment), data_source(assignment)});
}

}  // namespace drover::client
