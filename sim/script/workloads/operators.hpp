// Clients that send what an operator sends by hand: every kind of query, and the maintenance
// requests that no verb of the timeline covers. The other checks judge what these requests do.
#pragma once

#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class Operators final : public Part {
public:
    Operators(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    struct Client {
        Duration interval;
        bool is_administrator;
    };

    void act_later(World& world, Client client);
    void act(World& world, Client client);

    std::vector<Client> clients_;
    Prng prng_;
    int queries_{};  // each kind of query, and each kind of request, comes in its turn
    int requests_{};
};

}  // namespace drover::sim
