// What a leader did in one step of its server. The engine reads no clock, so a host that wants to
// time these things looks here after the step. No decision rests on it.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/control/broker.hpp"

namespace drover::control {

struct Doings {
    struct Plan {
        bool is_empty{};        // as the scheduler made it, it places and stops nothing
        Uuid request;           // of the entry that came of it, if any did
        std::uint64_t index{};  // of that entry; 0: none was proposed
    };

    std::vector<Plan> plans;           // that were taken in and checked
    std::vector<Uuid> refusing_nodes;  // see Lanes::take_refusing()
    std::vector<Broker::Out> served;   // their results were applied
};

}  // namespace drover::control
