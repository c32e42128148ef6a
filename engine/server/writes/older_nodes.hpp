// Keeps a group away from agents whose release would run it wrongly. The constraint is added only
// while the cluster has such a node.
#pragma once

#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::server {

void avoid_older_nodes(const state::StateView& view, schema::Job& job);

}  // namespace drover::server
