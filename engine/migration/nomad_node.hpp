// Reads what a stopped Nomad client has recorded about its allocations and their processes.
#pragma once

#include <map>
#include <vector>

#include "engine/migration/nomad_records.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::migration {

// A helper process of Nomad, which listens on a Unix socket.
struct NomadHelper {
    std::int64_t pid{};
    std::string socket{};
};

struct NomadTask {
    bool has_handle{}, has_artifacts{};
    std::int64_t pid{};  // 0 for a container
    std::string container{}, pause_container{}, hostname{};
    NomadHelper executor{}, container_logger{}, log_monitor{};
    schema::DriverNetwork network{};
    std::map<std::string, std::string> environment{};
    std::map<std::string, std::string> identities{};  // the JWTs, by name
    std::string network_namespace{};
};

struct NomadCsiMount {
    schema::VolumeBinding binding;
    std::string external_id;
};

struct NomadAllocation {
    schema::Allocation row{};  // with the client's own task states, health and network
    state::JobPtr job{};
    std::map<std::string, NomadTask> tasks{};  // all of the group
    std::vector<NomadCsiMount> mounts{};
};

struct NomadNode {
    std::vector<NomadAllocation> allocations;
    Json meta;  // the dynamic keys
};

// `file` is the content of state.db. A task that runs and cannot be adopted is an error.
[[nodiscard]] Result<NomadNode> read_nomad_node(std::string_view file);

[[nodiscard]] bool can_adopt_tasks_of(std::string_view driver);

}  // namespace drover::migration
