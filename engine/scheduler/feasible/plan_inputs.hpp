// The inputs of a plan, besides the state and the evaluation.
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
    WallTime wall;         // the proposer's current time
    std::uint64_t seed{};  // for ids and dynamic ports
    // Seeds the order of equally good nodes. Many evaluations share one value, so that data cached
    // in that node order can be reused.
    std::uint64_t order{};
    // The nodes that new allocations may use. Nothing is preempted when this is a subset, because
    // the other nodes may have free capacity.
    NodePart nodes{};
    bool annotate = false;  // also report the changes per group; the plan is the same
    Algorithm algorithm = Algorithm::binpack;
    bool memory_oversubscription = false;
    bool preemption = false;       // may preempt jobs of lower priority
    bool batches = false;          // encode similar new allocations as a batch (feature level 2)
    bool system_rollouts = false;  // system jobs have deployments (feature level 2)
    bool cores = false;            // tasks may reserve whole cores (feature level 2)
    bool compact_ports = false;    // a batch holds its ports as numbers (feature level 5)
    // Optional, and polled between placements. Returning true stops planning and fails the
    // evaluation.
    std::function<bool()> cancelled{};
};

}  // namespace drover::scheduler
