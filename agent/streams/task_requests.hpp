// Requests that users send to a node about its tasks: restart, signal, pause, resource usage, check
// results, garbage collection, and the node's identity.
#pragma once

#include <cstdint>
#include <string>

#include "agent/streams/exec_stream.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/log_search.hpp"

namespace drover::agent {

struct TaskRequest {
    enum class Kind : std::uint8_t {
        restart,
        signal,
        change_hours,
        tell_hours,
        measure_node,
        measure_allocation,
        collect_node,
        collect_allocation,
        tell_identity,  // reads the node's identity
        renew_identity,
        tell_checks,
        search_log,
        node_usage,  // the last 15 minutes
        allocation_usage,
        abandon_cluster  // accepted only for the agent's own node
    };

    // For change_hours: `pause` and `run` override the task's schedule, and `scheduled` returns to
    // it.
    enum class ScheduleOverride : std::uint8_t { pause, run, scheduled };

    Uuid allocation;
    Kind kind{};
    std::string task{};  // empty means all running tasks
    bool all_tasks{};    // a restart includes tasks that have ended
    std::string signal{};
    ScheduleOverride hours{};
    std::string token{};  // the caller's ACL token
    LogSearch search{};
    std::string region{};  // empty means this agent's region
};

}  // namespace drover::agent
