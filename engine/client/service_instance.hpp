// A service and its checks on this node, with variables interpolated and addresses resolved.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/service.pb.h"

namespace drover::client {

struct CheckTarget {
    Uuid allocation;
    std::string id;  // 32 hex digits; a hash of everything that defines the check
    std::string instance_id;
    std::string service;
    std::string group;  // the allocation's name
    std::string owner;  // the task that owns the service; empty for a group service
    std::string task;   // the task that runs the script and that check_restart restarts; empty: all
    schema::ServiceCheck check;
    std::string address{};  // empty for a script
    int port{};
    // If set, this Consul cluster runs the check, and a probe fetches the result. Script checks
    // still run on the node, which sends their results to Consul.
    std::optional<std::string> consul_cluster{};
    // The check is not the job's. Consul creates it from the registration of the service's sidecar.
    bool is_of_sidecar{};
};

// The check that asks whether a sidecar proxy accepts connections. Both values are Nomad's.
inline constexpr const char* sidecar_check_name = "Connect Sidecar Listening";
inline constexpr Duration sidecar_check_interval = std::chrono::seconds{10};

struct ServiceInstance {
    std::string id;
    std::string owner;  // the task that owns the service; empty for a group service
    // The service without its checks. For a canary, `tags` and `meta` hold the canary values. For a
    // Consul service, `cluster` and `namespace` hold the effective values.
    schema::Service service;
    std::string address{};
    int port{};
    bool is_in_consul{};  // the provider is Consul, and this node can reach that cluster
    std::vector<CheckTargetPtr> checks{};
    // These are set if `service.connect` has an effect.
    std::shared_ptr<const schema::Allocation> mesh_allocation{};
    std::string mesh_task{};  // it acts as this service in the mesh
    std::string mesh_port{};  // the label of a sidecar's port, or of a mesh gateway's LAN port
};

enum class CheckStatus : std::uint8_t {
    unknown,  // the agent has restarted and has no result yet
    pending,
    passing,
    warning,
    critical,
};

// The state of a check, as shown by status endpoints.
struct CheckSummary {
    CheckTargetPtr target;
    CheckStatus status{};
    ProbeResult latest{};
    WallTime at{};  // time of the latest result, or of the check's start
};

}  // namespace drover::client
