// A service and its checks as they stand on this node: interpolated, with addresses and ports.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/service.pb.h"

namespace drover::client {

struct CheckTarget {
    Uuid allocation;
    std::string id;  // 32 hex digits; it changes with anything that changes the check
    std::string instance_id;
    std::string service;
    std::string group;  // the allocation's name
    std::string owner;  // the task whose service it is; empty: the group's
    std::string task;   // that runs a script, and that check_restart restarts; empty: all
    schema::ServiceCheck check;
    std::string address{};  // empty for a script
    int port{};
    // Consul runs the check there, and a probe asks for its result. A script runs here, and its
    // result is told to Consul.
    std::optional<std::string> consul_cluster{};
};

struct ServiceInstance {
    std::string id;
    std::string owner;  // the task; empty: the group
    // Without its checks. A canary has its canary tags and meta in `tags` and `meta`. With Consul,
    // `cluster` and `namespace` are those that count.
    schema::Service service;
    std::string address{};
    int port{};
    bool is_in_consul{};  // its provider is Consul, and this node reaches the cluster
    std::vector<CheckTargetPtr> checks{};
};

enum class CheckStatus : std::uint8_t {
    unknown,  // the agent was restarted, and has no result yet
    pending,
    passing,
    warning,
    critical,
};

// What status pages see of a check.
struct CheckSummary {
    CheckTargetPtr target;
    CheckStatus status{};
    ProbeResult latest{};
    WallTime at{};  // of the latest result, or of its beginning
};

}  // namespace drover::client
