// Clients that create, resize and delete the volumes that the scenario's jobs request, and delete
// claims. This part also checks the claims in the servers' state.
#pragma once

#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class VolumeOperators final : public Observer {
public:
    VolumeOperators(const Scenario& scenario, const Prng& root);
    void start(World& world) override;
    void poll(World& world) override;

private:
    void act_later(World& world, Duration interval);
    void act(World& world, Duration interval);
    [[nodiscard]] schema::Request draw_request(const state::StateView& view);

    Prng prng_;
    std::vector<ClientLoad> clients_;
    std::vector<schema::HostVolume> wanted_;
    std::uint64_t checked_index_{};
};

}  // namespace drover::sim
