// Ends the tasks of a node whose agent is not running: when its machine shuts down, and for a
// purge.
#pragma once

#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "agent/client/plugins/plugins.hpp"
#include "agent/config/config.hpp"
#include "drivers/registry.hpp"
#include "engine/client/records/records.hpp"
#include "io/store/store.hpp"

namespace drover::agent {

class StoppedNode {
public:
    // Locks the node's state, so it fails while the agent runs. Without a state, there are no
    // tasks.
    [[nodiscard]] static Result<std::unique_ptr<StoppedNode>> open(const Config& config);
    ~StoppedNode();
    StoppedNode(const StoppedNode&) = delete;
    StoppedNode& operator=(const StoppedNode&) = delete;

    [[nodiscard]] const schema::ClientAgentRecord& agent() const { return agent_; }
    [[nodiscard]] const client::records::Stored& stored() const { return stored_; }

    // Fails if a task may still run. The agent's records stay as they are.
    [[nodiscard]] Result<void> stop_tasks(std::ostream& progress);
    // Removes the containers, control groups and networks of the stopped tasks.
    [[nodiscard]] Result<void> remove_tasks();

private:
    explicit StoppedNode(Config config) : config_{std::move(config)} {}
    void load_drivers();
    void find_unrecorded_starts();

    Config config_;
    std::unique_ptr<io::RocksStore> store_;
    schema::ClientAgentRecord agent_;
    client::records::Stored stored_;
    Plugins plugins_;
    drivers::DriverRegistry drivers_;  // they are destroyed before the plugins
};

}  // namespace drover::agent
