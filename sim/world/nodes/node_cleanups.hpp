// Removes the tasks, networks and directories of a simulated machine. Each removal takes its own
// time, so removals end in any order, and one is lost if the agent dies during it. The checks
// "cleanup" and "finished-work" find work that begins too early, or again.
#pragma once

#include <cstdint>
#include <set>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeCleanups {
public:
    explicit NodeCleanups(std::uint32_t node) : node_{node} {}

    void destroy_task(World& world, const client::TaskKey& key);
    void end_network(World& world, const Uuid& allocation);
    void destroy_directory(World& world, const Uuid& allocation);
    // The agent's process has ended.
    void stop() { *this = NodeCleanups{node_}; }

    void check_may_build(World& world, const client::PrepareGround& effect) const;
    void check_may_start(World& world, const client::TaskKey& key) const;

private:
    std::uint32_t node_;
    // These removals are in progress.
    std::set<client::TaskKey> destroyed_tasks_;
    std::multiset<Uuid> ended_networks_, destroyed_directories_;
};

}  // namespace drover::sim
