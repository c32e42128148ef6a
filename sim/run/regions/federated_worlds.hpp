// Joins the worlds of a scenario's regions. It adds their links, gateways, operator and checks.
#pragma once

#include <optional>

#include "sim/run/regions/replica_checker.hpp"
#include "sim/run/regions/rollout_checker.hpp"

namespace drover::sim {

class FederatedWorlds {
public:
    FederatedWorlds(const RegionsScenario& scenario, std::uint64_t seed);
    FederatedWorlds(const FederatedWorlds&) = delete;
    FederatedWorlds& operator=(const FederatedWorlds&) = delete;

    // Adds the observer that the world of this cluster needs.
    void add_parts(std::size_t cluster, Parts& parts);
    // The worlds have the order of the scenario's regions, and must not move afterwards.
    void start(const std::vector<World*>& worlds);
    void heal();
    // Returns the steps that `federation.swarm` adds with this seed.
    [[nodiscard]] std::vector<RegionStep> drawn_steps() const;
    // Returns what keeps the federation from being at rest, or "".
    [[nodiscard]] std::string missing() const;
    void finish() const { replicas_.check_nothing_lost(); }

private:
    class RegionObserver;

    void server_stepped(SimulatedRegion& region, const ServerProcess& server);
    [[nodiscard]] std::string missing_member() const;

    const RegionsScenario& scenario_;
    Prng prng_;
    Wan wan_;
    RegionOperator operator_;
    ReplicaChecker replicas_{wan_, operator_.history()};
    MultiregionChecker rollouts_{scenario_, wan_, operator_.history()};
    std::optional<Instant> healed_at_;
};

}  // namespace drover::sim
