// Takes a request through a server's gateway, draft, plans and state machine, without Raft.
#pragma once

#include "engine/schema/request.pb.h"
#include "engine/state/state.hpp"

namespace drover::growth {

enum class Depth : std::uint8_t { draft, apply, node };  // cost.hpp goes on to the node

struct Outcome {
    std::string refusal;            // empty if the request was accepted
    std::int64_t rows{};            // written or removed
    state::AllocationPtr placed{};  // one of the new allocations
};

[[nodiscard]] Outcome carry_out(state::State& state, const schema::Request& request,
                                Depth depth = Depth::apply);

}  // namespace drover::growth
