// Follows what one agent process knows of its disk. As a part of the check "task-due", it requires
// the retry of a failed write once there is space.
#pragma once

#include <cstdint>

#include "sim/checks/tasks/allocation_step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class DiskProblems {
public:
    void judge(World& world, const NodeProcess& node, const AgentStep& step);

    [[nodiscard]] bool has_problem() const { return has_problem_; }
    // A problem can begin and end within one step.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }

private:
    void take(const client::Input& input);
    void set_problem(bool has_problem);

    bool is_full_{}, is_failing_{}, has_problem_{};
    bool is_writing_{}, owes_write_{};
    std::uint64_t changes_{};
};

}  // namespace drover::sim
