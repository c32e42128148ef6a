// Clients that create, expand and delete the CSI volumes that the scenario's jobs request. While
// they work, all kinds of plugins have faults. A `csi-administrator` registers and
// deregisters those volumes instead.
#pragma once

#include <vector>

#include "engine/schema/csi.pb.h"
#include "engine/state/view.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class CsiOperators final : public Observer {
public:
    CsiOperators(const Scenario& scenario, const Prng& root);
    void start(World& world) override;

private:
    static void act_after(World& world, Duration delay, const ClientLoad& client);
    void act(World& world, const ClientLoad& client);
    void change_a_volume(World& world);
    void register_a_volume(World& world);
    [[nodiscard]] schema::CsiRequest draw_registration(const state::StateView& view);
    void inquire(World& world, schema::CsiRequest request);
    void detach_where_asked(World& world);
    void send(World& world, const schema::CsiRequest& request);

    Prng prng_;
    std::vector<ClientLoad> clients_;
    std::vector<schema::CsiVolume> wanted_;
    std::vector<std::string> plugins_;
    std::uint64_t requests_{}, turns_{};
};

}  // namespace drover::sim
