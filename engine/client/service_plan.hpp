// From the `service` blocks of a group or a task to their instances on this node. Pure.
#pragma once

#include <string>
#include <vector>

#include "engine/client/assignment.hpp"
#include "engine/client/client.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::client {

struct ServicePlan {
    std::vector<ServiceInstancePtr> instances;
    std::vector<std::string> problems;  // one for each service that has no instance
};

// `owner` is a task, or empty for the group. `network` is null unless the task's driver gave one.
[[nodiscard]] ServicePlan plan_services(const Config& config, const Assignment& assignment,
                                        const std::string& owner,
                                        const schema::DriverNetwork* network);

}  // namespace drover::client
