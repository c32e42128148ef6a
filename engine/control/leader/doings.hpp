// What the leader did during one step of the server engine. The engine reads no clock, so the host
// reads this after each step to measure timings. No decision depends on it.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/control/evaluations/broker.hpp"

namespace drover::control {

struct Doings {
    struct Plan {
        bool is_empty{};        // the scheduler's plan places and stops nothing
        Uuid request;           // request ID of the resulting log entry, if any
        std::uint64_t index{};  // index of that entry; 0 if no entry was proposed
    };

    std::vector<Plan> plans;           // plans that were received and checked
    std::vector<Uuid> refusing_nodes;  // see Lanes::take_refusing()
    std::vector<Broker::Out> served;   // evaluations whose results were applied
};

}  // namespace drover::control
