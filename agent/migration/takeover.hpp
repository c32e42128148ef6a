// Adopts the allocations of a stopped Nomad client, before the node's engine starts.
#pragma once

#include "agent/config/config.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {

// Returns a lock on Nomad's state. Every step can be repeated, and the last one is atomic, so the
// agent may be killed at any time. Without take_over, it only warns of a Nomad client that runs
// beside this one.
[[nodiscard]] Result<drivers::UniqueFd> take_over_from_nomad(const Config& config);

// Whether Nomad's client has changed its state since the takeover, and so owns the tasks again.
[[nodiscard]] bool is_back_with_nomad(const Config& config);

}  // namespace drover::agent
