// Why a job does not run as it should: its allocations, evaluations and deployment, for people who
// read about a run that failed.
#pragma once

#include <string>

#include "engine/base/uuid.hpp"

namespace drover::state {
class StateView;
}

namespace drover::sim {

class NodeProcess;
class World;

// How a node's agent sees one of its allocations.
[[nodiscard]] std::string tell_view_of(const NodeProcess& node, const Uuid& allocation);

// Lines that begin with a line's end; none where nothing is known.
[[nodiscard]] std::string tell_job(const World& world, const state::StateView& view,
                                   const std::string& job);

}  // namespace drover::sim
