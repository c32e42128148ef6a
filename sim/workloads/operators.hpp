// Clients that send what an operator sends by hand: every kind of query, and the maintenance
// requests that no verb of the timeline covers. The other checks judge what these requests do.
#pragma once

#include <vector>

#include "engine/base/prng.hpp"
#include "sim/cluster/observer.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class World;

class Operators final : public Part {
public:
    Operators(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    void act_later(World& world, Duration interval);
    void act(World& world, Duration interval);

    std::vector<Duration> intervals_;  // one for each client
    Prng prng_;
    int queries_{};  // each kind of query, and each kind of request, comes in its turn
    int requests_{};
};

}  // namespace drover::sim
