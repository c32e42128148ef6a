// What the HTTP API needs for orders to the agent itself.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::agent {

class AgentOrders {
public:
    AgentOrders() = default;
    AgentOrders(const AgentOrders&) = delete;
    AgentOrders& operator=(const AgentOrders&) = delete;
    virtual ~AgentOrders() = default;

    // As Agent::reload(). It reads files.
    [[nodiscard]] virtual Result<void> reload() = 0;
    // False where no server of another region has this name.
    virtual bool forget_remote_server(const std::string& name) = 0;
};

// A public HostCall. It is answered by the regions that have a live server, one a line.
constexpr const char* regions_call = "status.regions";
constexpr const char* all_regions = "all";  // as its payload: also those without a live server

}  // namespace drover::agent
