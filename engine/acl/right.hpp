// The rights that a request asks of its sender. The description of each request names its right.
#pragma once

#include <cstdint>

namespace drover::acl {

enum class Right : std::uint8_t {
    read,
    submit_jobs,  // also to stop and to evaluate them
    dispatch_jobs,
    scale_jobs,
    stop_allocations,
    write_nodes,
    write_node_pools,
    write_namespaces,
    operate,        // the cluster as a whole
    act_as_node,    // say what happens there
    act_as_server,  // say where it is and what it can do
};

}  // namespace drover::acl
