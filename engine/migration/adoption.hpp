// Writes the records with which a node's agent finds another agent's tasks, as it finds its own
// after a restart. The host stores them in one batch, after everything else that a takeover needs.
#pragma once

#include <functional>
#include <map>

#include "engine/client/boundary.hpp"
#include "engine/client/records/records.hpp"
#include "engine/migration/nomad_node.hpp"

namespace drover::migration {

class Adoption {
public:
    struct Process {
        client::TaskHandle handle{};  // has no driver if the task was never started
        schema::DriverNetwork network{};
        bool is_foreign{true};  // another orchestrator has started it
    };
    using FindProcess = std::function<Process(const schema::TaskState&)>;
    // Shares the stored form of each job between the nodes of a simulated cluster.
    using Jobs = std::map<const schema::Job*, client::SharedJobPtr>;

    Adoption(const Uuid& node, WallTime now, Jobs& jobs);

    // The allocation's task states are those that its node has last seen.
    void add(schema::Allocation allocation, const state::JobPtr& job, const FindProcess& find);
    // `staging_path` is relative to the plugin's directory.
    void add_mount(const Uuid& allocation, const NomadCsiMount& mount,
                   const std::string& staging_path);
    // The node then compares its allocations with those of the held cluster.
    void await_release() { agent_.set_takeover(schema::ClientAgentRecord::ADOPTED); }
    [[nodiscard]] std::map<std::string, client::StoredBytes> finish();

private:
    Jobs& jobs_;
    schema::ClientAgentRecord agent_;
    std::map<std::string, client::StoredBytes> records_;
};

}  // namespace drover::migration
