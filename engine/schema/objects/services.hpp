// Helpers for services, shared by the server engine, the client engine and their hosts.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/uuid.hpp"

namespace drover::schema {

class Service;
class ServiceRegistration;
class Task;
class TaskGroup;

// Whether the group or one of its tasks has a service with provider "nomad".
[[nodiscard]] bool has_native_services(const TaskGroup& group);
[[nodiscard]] bool has_rolling_templates(const TaskGroup& group);

// Returns the Consul cluster that the service names, else that of the task's `consul` block, else
// the group's, else "default". `task` is null for a group service.
[[nodiscard]] std::string consul_cluster_of(const Service& service, const TaskGroup& group,
                                            const Task* task);
// Returns the attribute that a node has if it can reach the cluster, such as "consul.version" or
// "vault.NAME.version".
[[nodiscard]] std::string cluster_attribute(std::string_view product, std::string_view cluster,
                                            std::string_view key = "version");

// Returns the ID prefix shared by all service instances of this allocation.
[[nodiscard]] std::string instance_id_prefix(const Uuid& allocation);

// Whether DNS answers and templates include the instance. The HTTP API lists every instance.
[[nodiscard]] bool takes_traffic(const ServiceRegistration& instance);
// Returns the instance's weight for its current health. The result is at least 1.
[[nodiscard]] int current_weight(const ServiceRegistration& instance);

// Keeps `count` of the instances, chosen by rendezvous hashing: the same key gets the same
// instances, and adding or removing an instance changes at most one of them.
void choose_instances(std::vector<const ServiceRegistration*>& instances, std::size_t count,
                      std::string_view key);

}  // namespace drover::schema
