// Describes a job's allocations, evaluations and deployment, and the causes that the engine names,
// to explain in a failure report why the job does not run as specified.
#pragma once

#include <string>

#include "engine/base/uuid.hpp"

namespace drover::state {
class StateView;
}

namespace drover::sim {

class NodeProcess;
class World;

// Describes the allocation as the node's agent sees it.
[[nodiscard]] std::string describe_agent_view(const NodeProcess& node, const Uuid& allocation);

// Each line of the result begins with a newline. The result is empty if there is nothing to report.
[[nodiscard]] std::string tell_job(const World& world, const state::StateView& view,
                                   const std::string& job);

}  // namespace drover::sim
