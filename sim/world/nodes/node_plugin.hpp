// The process of a driver plugin on one simulated machine. It crashes, hangs and fails to start.
#pragma once

#include "engine/base/prng.hpp"
#include "engine/client/boundary.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class NodePlugin {
public:
    // Makes the process crash or hang, and lets some of its next starts fail.
    void disturb(World& world, NodeProcess& node, Prng& prng);
    void supervise(World& world, NodeProcess& node, const client::SupervisePlugin& effect);
    [[nodiscard]] bool is_healthy() const { return state_ == State::healthy; }

private:
    using State = client::PluginObserved::State;
    State state_{};
    std::uint64_t failing_starts_{};
    bool is_announced_{};
};

}  // namespace drover::sim
