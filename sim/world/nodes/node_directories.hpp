// The allocation directories on one simulated machine. They survive a reboot.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeDirectories {
public:
    explicit NodeDirectories(std::uint32_t node) : node_{node} {}

    // Also builds the allocation's network.
    void build(World& world, const client::PrepareGround& effect);
    // Adds a directory that existed before the simulation.
    void preload(const Uuid& allocation) { existing_.insert(allocation); }
    void note_run(const World& world, const Uuid& allocation);
    // Removes the directory with its data, templates and identities.
    void remove(World& world, const Uuid& allocation);

    [[nodiscard]] bool exists(const Uuid& allocation) const {
        return existing_.contains(allocation);
    }
    [[nodiscard]] bool has_run(const Uuid& allocation) const {
        return has_run_.contains(allocation);
    }
    [[nodiscard]] std::vector<Uuid> allocations() const {
        return {existing_.begin(), existing_.end()};
    }
    // Whether the directory was removed after a task had run in it. A restore since that task's
    // start undoes this, because the snapshot may predate the allocation's end.
    [[nodiscard]] bool was_collected(const World& world, const Uuid& allocation) const;
    // Names a directory or network that the agent should have removed; empty if there is none.
    [[nodiscard]] std::string leftover(const World& world) const;

private:
    std::uint32_t node_;
    std::set<Uuid> existing_;
    // Both hold the number of restores before the first start of a task.
    std::map<Uuid, std::uint64_t> has_run_, collected_;
};

}  // namespace drover::sim
