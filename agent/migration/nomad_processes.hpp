// Finds Nomad's processes on this machine. Its state has only their IDs, which may have been
// reused.
#pragma once

#include "drivers/adopted/adopted_task.hpp"
#include "engine/migration/nomad_node.hpp"

namespace drover::agent {

// Fills in the processes that still run.
void find_processes(const migration::NomadTask& recorded, const std::string& allocation,
                    drivers::AdoptedTask& task);

// Returns a Nomad client that shares this agent's network.
[[nodiscard]] std::optional<pid_t> find_nomad_client();

}  // namespace drover::agent
