// Resolves the targets of a timeline step, in a simulated or a real cluster.
#pragma once

#include "sim/world/world.hpp"

namespace drover::sim {

struct ServerRoles {
    std::vector<std::uint32_t> running;
    std::optional<std::uint32_t> leader;
    const state::StateView* view{};  // the newest state; null if no server runs
};

// Sets `lacks_target` if a selector matches nothing.
[[nodiscard]] std::set<Endpoint> select_machines(const World& world, const ServerRoles& roles,
                                                 const std::vector<Selector>& selectors, Prng& prng,
                                                 bool& lacks_target);

}  // namespace drover::sim
