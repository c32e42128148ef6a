// A pure function that turns the `service` blocks of a group or task into service instances.
#pragma once

#include <string>
#include <vector>

#include "engine/client/client.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::client {

// The reason why a service could not be instantiated.
struct ServiceProblem {
    std::string text;
    bool blocks_health{};  // false for a Connect service that has no proxy

    friend bool operator==(const ServiceProblem&, const ServiceProblem&) = default;
};

struct ServicePlan {
    std::vector<ServiceInstancePtr> instances;
    std::vector<ServiceProblem> problems;
};

// `owner` is a task name, or empty for the group. `network` is null unless the task's driver
// reported a network. `variables` come from TaskStarted and override the job's variables.
[[nodiscard]] ServicePlan plan_services(const Config& config, const Assignment& assignment,
                                        const std::string& owner,
                                        const schema::DriverNetwork* network,
                                        const VariablesPtr& variables);

}  // namespace drover::client
