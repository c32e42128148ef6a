#include "sim/checks/tasks/disk_problems.hpp"

#include <algorithm>
#include <utility>

#include "sim/world/world.hpp"

namespace drover::sim {

void DiskProblems::judge(World& world, const NodeProcess& node, const AgentStep& step) {
    for (const client::Input& input : step.inputs) take(input);
    for (const client::Effect& effect : step.effects) {
        if (std::holds_alternative<client::WriteState>(effect)) is_writing_ = true;
    }
    if (std::exchange(owes_write_, false) && !is_writing_)
        world.fail("task-due", node.name() + " does not repeat a failed write when there is space");
}

// A failed write counts as a problem only from the next measurement, which may name its cause.
void DiskProblems::take(const client::Input& input) {
    if (std::holds_alternative<client::StateWriteFailed>(input)) {
        is_writing_ = false;
        is_failing_ = true;
    }
    if (std::holds_alternative<client::StateWritten>(input)) {
        is_writing_ = is_failing_ = owes_write_ = false;
        set_problem(is_full_);
    }
    if (const auto* const measured = std::get_if<client::DiskSpaceMeasured>(&input)) {
        is_full_ = std::ranges::count(measured->disks, 0U, &client::DiskSpace::free_bytes) != 0;
        owes_write_ = is_failing_ && !is_full_ && !is_writing_;
        set_problem(is_full_ || is_failing_);
    }
}

void DiskProblems::set_problem(bool has_problem) {
    if (std::exchange(has_problem_, has_problem) != has_problem) ++changes_;
}

}  // namespace drover::sim
