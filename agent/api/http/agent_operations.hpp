// The interface through which the HTTP API operates on the agent itself.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::agent {

class AgentOperations {
public:
    AgentOperations() = default;
    AgentOperations(const AgentOperations&) = delete;
    AgentOperations& operator=(const AgentOperations&) = delete;
    virtual ~AgentOperations() = default;

    // Reloads the configuration, like Agent::reload(). It blocks on file reads.
    [[nodiscard]] virtual Result<void> reload() = 0;
    // Tells all regions that the server has left.
    // Returns false if no server of another region has this name.
    virtual bool spread_force_leave(const std::string& name, bool prunes) = 0;
};

// A HostCall that needs no token. Its response lists the regions that have a live server, one per
// line.
constexpr const char* regions_call = "status.regions";
// With this payload, regions_call also lists the regions without a live server.
constexpr const char* all_regions = "all";
// A HostCall that needs operator:read. Its response is a schema::RegionSummaries.
constexpr const char* region_status_call = "operator.regions";

}  // namespace drover::agent
