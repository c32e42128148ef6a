// From the `service` blocks of a group or a task to their instances on this node. Pure.
#pragma once

#include <string>
#include <vector>

#include "engine/client/assignment.hpp"
#include "engine/client/client.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::client {

// A service that has no instance.
struct ServiceProblem {
    std::string text;
    bool blocks_health{};  // not that of a Connect service, whose port may be its sidecar's

    friend bool operator==(const ServiceProblem&, const ServiceProblem&) = default;
};

struct ServicePlan {
    std::vector<ServiceInstancePtr> instances;
    std::vector<ServiceProblem> problems;
};

// `owner` is a task, or empty for the group. `network` is null unless the task's driver gave one.
// `variables` are those of TaskStarted, and win over the job's.
[[nodiscard]] ServicePlan plan_services(const Config& config, const Assignment& assignment,
                                        const std::string& owner,
                                        const schema::DriverNetwork* network,
                                        const VariablesPtr& variables);

}  // namespace drover::client
