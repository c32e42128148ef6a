// Relates the `connect` blocks of a group to its tasks. A task's kind, such as "connect-proxy:web",
// names its role and its service. A block without such a task is from a release before 0.5.0, and
// has no effect.
#pragma once

#include <string>

#include "engine/schema/job.pb.h"

namespace drover::schema {

// Returns "proxy", "native", "ingress", "terminating", "mesh", or "" for an empty block.
[[nodiscard]] std::string mesh_role(const ConsulConnect& block);
[[nodiscard]] std::string mesh_kind(const Service& service);
// Returns "connect-ROLE-SERVICE", the default name of a proxy's task and port.
[[nodiscard]] std::string mesh_name(const Service& service);
[[nodiscard]] std::string sidecar_port_label(const Service& service);

// Both may return null.
[[nodiscard]] const Task* mesh_task_of(const TaskGroup& group, const Service& service);
[[nodiscard]] const Service* mesh_service_of(const TaskGroup& group, const Task& task);

[[nodiscard]] bool has_idle_connect(const TaskGroup& group);
[[nodiscard]] bool is_on_host_network(const TaskGroup& group);
// Returns 0 unless the text is a number from 1 to 65535.
[[nodiscard]] int port_number(const std::string& text);

inline constexpr const char* connect_needs =
    "Each proxy needs 250 MHz, 128 MB and Envoy's image, on a node with the consul program and "
    "Consul's gRPC port.";

// The CNI argument that makes a bridge network call consul-cni.
inline constexpr const char* redirection_argument = "CONSUL_IPTABLES_CONFIG";

}  // namespace drover::schema
