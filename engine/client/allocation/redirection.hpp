// Tells consul-cni which traffic of an allocation goes through its transparent proxy.
#pragma once

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"

namespace drover::client {

// Adds the CNI argument, and Consul as the name server.
void add_redirection(const schema::Node& node, const schema::TaskGroup& group,
                     const schema::Allocation& allocation, schema::NetworkResource& network);

}  // namespace drover::client
