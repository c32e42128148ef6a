// The check "feature-level": a leader writes nothing that a server of the cluster's feature level
// cannot apply.
#pragma once

#include "engine/server/boundary.hpp"

namespace drover::sim {

class ServerProcess;
class World;

void check_entry_levels(World& world, const ServerProcess& server, const raft::WriteLog& write);

}  // namespace drover::sim
