// Bounds the work of one plan. Steps are counted, never timed, so every server gives up at the same
// point. A step is about as much work as ranking one node for a plain group.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/feasible/plan_inputs.hpp"

namespace drover::scheduler {

class PlanBudget {
public:
    // A job of 10,000 groups on 5,000 nodes uses a tenth of this budget.
    static constexpr std::uint64_t steps_max = 500'000'000;
    // A ranking keeps about a hundred bytes for each node while its group is being placed.
    static constexpr std::uint64_t ranked_nodes_max = 5'000'000;

    explicit PlanBudget(const PlanInputs& inputs) : inputs_{inputs} {}

    // Both return false if planning must stop, because the budget is spent or the caller cancelled.
    bool spend(std::uint64_t steps);
    bool may_rank(std::uint64_t nodes_in_all_rankings);

    [[nodiscard]] bool is_spent() const { return !failure_.empty(); }
    // The status description for the failed evaluation.
    [[nodiscard]] const std::string& failure() const { return failure_; }

private:
    const PlanInputs& inputs_;
    std::uint64_t steps_ = 0;
    std::uint64_t next_poll_ = 0;
    std::string failure_;
};

// The estimated steps to check a group against one node class, to check it against one node, and to
// place one of its allocations.
[[nodiscard]] std::uint64_t steps_per_class(const GroupShape& shape);
[[nodiscard]] std::uint64_t steps_per_node(const GroupShape& shape);
[[nodiscard]] std::uint64_t steps_per_placement(const GroupShape& shape);

}  // namespace drover::scheduler
