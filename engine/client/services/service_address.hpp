// Resolves an `address_mode` and a port label to an address and port.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/objects/port_index.hpp"

namespace drover::schema {
class Allocation;
class DriverNetwork;
class Node;
}  // namespace drover::schema

namespace drover::client {

struct Endpoint {
    std::string address;
    int port{};  // 0 if the label is empty
};

struct Networks {
    const schema::Node& node;
    const schema::Allocation& allocation;
    const std::string& task;              // empty for a group service
    const schema::DriverNetwork* driver;  // null if the task has no address of its own
    schema::AllocatedPorts group_ports = schema::ports_of(allocation);
};

// `label` names a port of the group or the task, or is a number, or is empty.
[[nodiscard]] Result<Endpoint> find_endpoint(const Networks& networks, const std::string& mode,
                                             const std::string& label);

}  // namespace drover::client
