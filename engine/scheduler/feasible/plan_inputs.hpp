// What a plan follows from, beside the state and the evaluation.
#pragma once

#include <cstdint>
#include <functional>

#include "engine/base/time.hpp"
#include "engine/scheduler/feasible/node_part.hpp"

namespace drover::scheduler {

enum class Algorithm : std::uint8_t {
    binpack,  // fill nodes before using new ones
    spread,   // use the emptiest node
};

struct PlanInputs {
    WallTime wall;         // now, as the proposer sees it
    std::uint64_t seed{};  // for ids and dynamic ports
    // For the order among equally good nodes. The same for many evaluations: what is remembered of
    // the nodes in that order can be used again.
    std::uint64_t order{};
    // Where new allocations may go. In a part nobody gives way to them: there may be room
    // elsewhere.
    NodePart nodes{};
    bool annotate = false;  // also say what happens to each group, and make no difference otherwise
    Algorithm algorithm = Algorithm::binpack;
    bool memory_oversubscription = false;
    bool preemption = false;       // may take room from jobs of lower priority
    bool batches = false;          // write new allocations of one kind as a batch: feature level 2
    bool system_rollouts = false;  // system jobs have deployments: feature level 2
    bool cores = false;            // tasks may have cores to themselves: feature level 2
    // Optional. It is polled between placements, and true ends the plan with a failed evaluation.
    std::function<bool()> cancelled{};
};

}  // namespace drover::scheduler
