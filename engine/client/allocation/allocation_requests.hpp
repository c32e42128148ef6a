// Handles operator requests for a running allocation: restart, signal, and task schedule overrides.
// An error says what to do instead.
#pragma once

#include "engine/client/allocation/allocation_runner.hpp"

namespace drover::client {

[[nodiscard]] Result<void> restart_tasks(AllocationRunner& runner, const RestartAsked& request,
                                         Turn& turn);
[[nodiscard]] Result<void> override_schedule(AllocationRunner& runner, const HoursAsked& request,
                                             Turn& turn);
[[nodiscard]] Result<SignalTasks> signal_tasks(AllocationRunner& runner, const SignalAsked& request,
                                               Turn& turn);

}  // namespace drover::client
