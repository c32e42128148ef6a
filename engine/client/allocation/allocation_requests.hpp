// Handles operator requests for a running allocation: restart, signal, and task schedule overrides.
// An error says what to do instead.
#pragma once

#include "engine/client/allocation/allocation_runner.hpp"

namespace drover::client {

// `runner` is null if the node does not hold the allocation. Each request is answered here, except
// a valid signal, which the host answers when it has delivered it.
void serve_request(const RestartAsked& request, AllocationRunner* runner, Turn& turn);
void serve_request(const HoursAsked& request, AllocationRunner* runner, Turn& turn);
void serve_request(const SignalAsked& request, AllocationRunner* runner, Turn& turn);

}  // namespace drover::client
