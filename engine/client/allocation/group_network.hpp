// Prepares a task group's network block for the host, which creates the network.
#pragma once

#include <memory>

#include "engine/client/client.hpp"

namespace drover::schema {
class NetworkResource;
}

namespace drover::client {

class Assignment;

// Whether the allocation has its own network namespace, which the host must create, recover and
// destroy.
[[nodiscard]] bool has_own_network(const Assignment& assignment);
// Returns the group's network block with node and allocation variables interpolated, or null if the
// group has no network block.
[[nodiscard]] std::shared_ptr<const schema::NetworkResource> group_network(
    const Config& config, const Assignment& assignment);

}  // namespace drover::client
