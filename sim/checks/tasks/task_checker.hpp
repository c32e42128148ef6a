// The checks of what nodes do with their tasks. See README.md.
#pragma once

#include <vector>

#include "sim/world/observer.hpp"

namespace drover::sim {

class AgentMonitor;

class TaskChecker : public Observer {
public:
    TaskChecker();
    TaskChecker(const TaskChecker& other);
    TaskChecker& operator=(const TaskChecker&) = delete;
    ~TaskChecker() override;

    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void agent_stepped(World& world, const NodeProcess& node,
                       std::span<const client::Effect> effects) override;
    void machine_changed(World& world, std::uint32_t machine) override;

private:
    struct Slot;

    void choose_nodes(World& world);
    // Returns null if the node's agent is not judged.
    AgentMonitor* monitor_of(World& world, const NodeProcess& node);

    std::vector<Slot> monitors_;  // by node
};

}  // namespace drover::sim
