// Counts the steps of a plan, and estimates them for a group. See plan_budget.hpp.
#include "engine/scheduler/feasible/plan_budget.hpp"

#include "engine/schema/job.pb.h"

namespace drover::scheduler {
namespace {

constexpr std::uint64_t steps_between_polls = 4096;

// The cost is quadratic, because a port offer compares each of its ports with all the others.
std::uint64_t steps_for_ports(int count) {
    const auto ports = static_cast<std::uint64_t>(count);
    return ports + ports * ports / 64;
}

}  // namespace

bool PlanBudget::spend(std::uint64_t steps) {
    if (is_spent()) return false;
    steps_ += steps;
    if (steps_ > steps_max) {
        failure_ = "planning this job takes more than the limit of " + std::to_string(steps_max) +
                   " steps; split the job, or give it fewer groups, constraints or ports";
    } else if (inputs_.cancelled && steps_ >= next_poll_) {
        next_poll_ = steps_ + steps_between_polls;
        if (inputs_.cancelled()) failure_ = "planning was cancelled";
    }
    return !is_spent();
}

bool PlanBudget::may_rank(std::uint64_t nodes_in_all_rankings) {
    if (!is_spent() && nodes_in_all_rankings > ranked_nodes_max) {
        failure_ = "planning this job ranks more than the limit of " +
                   std::to_string(ranked_nodes_max) +
                   " nodes at a time, over all of its groups; split the job";
    }
    return !is_spent();
}

std::uint64_t steps_per_class(const GroupShape& shape) {
    const int names =
        shape.job->datacenters_size() + shape.group->tasks_size() + shape.group->volumes_size();
    return shape.conditions.size() + static_cast<std::uint64_t>(names);
}

std::uint64_t steps_per_node(const GroupShape& shape) {
    constexpr std::uint64_t steps_per_unit = 20;
    return 1 + shape.escaped.size() + shape.affinities.size() + shape.spreads.size() +
           shape.distinct_properties.size() +
           steps_per_unit * (shape.units.devices.size() + shape.units.cores.size()) +
           steps_for_ports(shape.ports.reserved_ports_size());
}

std::uint64_t steps_per_placement(const GroupShape& shape) {
    constexpr std::uint64_t steps_per_allocation = 16;
    return steps_per_allocation + steps_per_node(shape) +
           steps_for_ports(shape.ports.dynamic_ports_size());
}

}  // namespace drover::scheduler
