// What servers, nodes and their hosts all must know of services.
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

// The service's own choice, else that of the task's `consul` block, else the group's, else
// "default". `task` is null for a service of the group.
[[nodiscard]] std::string consul_cluster_of(const Service& service, const TaskGroup& group,
                                            const Task* task);
// The attribute of nodes that reach the cluster: "consul.version", "vault.NAME.version".
[[nodiscard]] std::string cluster_attribute(std::string_view product, std::string_view cluster);

// The id of every instance of this allocation begins with it.
[[nodiscard]] std::string instance_id_prefix(const Uuid& allocation);

// Whether DNS answers and templates name the instance. The HTTP API lists every instance.
[[nodiscard]] bool takes_traffic(const ServiceRegistration& instance);
// Its share of the traffic as its checks stand; at least 1.
[[nodiscard]] int current_weight(const ServiceRegistration& instance);

// Keeps `count` of the instances by rendezvous hashing: the same key gets the same ones, and an
// instance that comes or goes changes at most one of them.
void choose_instances(std::vector<const ServiceRegistration*>& instances, std::size_t count,
                      std::string_view key);

}  // namespace drover::schema
