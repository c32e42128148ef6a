// Simulates health checks on a node's tasks.
#pragma once

#include <cstdint>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeChecks {
public:
    explicit NodeChecks(std::uint32_t node) : node_{node} {}

    void run_probe(World& world, const client::RunProbe& effect);
    // Every probe fails for this long.
    void fail(World& world, Duration lasting);
    // Whether a task of the allocation runs, and would pass its check now.
    [[nodiscard]] bool passes(const World& world, const Uuid& allocation) const;

private:
    std::uint32_t node_;
    Instant fail_until_{};
};

}  // namespace drover::sim
