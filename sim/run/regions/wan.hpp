// The clusters of a federation, and the links between their servers' serf ports.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "sim/scenario/regions.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

class GatewayHost;

// The secret of the bootstrap token, which is also the valid replication token.
inline constexpr const char* root_secret = "00000000-0000-4000-8000-000000000001";

struct ServerPlace {
    std::size_t cluster{};
    std::uint32_t server{};
};

struct SimulatedRegion {
    const RegionSpec* spec{};
    World* world{};
    std::vector<std::shared_ptr<GatewayHost>> hosts{};
    state::StateView latest{};  // the newest state that any of its servers has had

    [[nodiscard]] const std::string& name() const { return spec->scenario.cluster.region; }
    [[nodiscard]] bool has_acl() const { return spec->scenario.cluster.knobs.acl.value_or(false); }
    // Returns null if no server runs. Otherwise the search starts at `preferred`.
    [[nodiscard]] GatewayHost* running_host(std::uint64_t preferred = 0) const;
};

class Wan {
public:
    Wan(const RegionsScenario& scenario, Prng prng) : delay_{scenario.delay}, prng_{prng} {}

    // Runs `arrive` in the receiver's world after the link's delay. Returns false, and does
    // nothing, if the link is cut.
    bool send(ServerPlace from, ServerPlace to, std::function<void(GatewayHost&)> arrive);
    void cut(const RegionStep& step) { cuts_.push_back(step); }
    void heal() { cuts_.clear(); }
    // Returns the first cluster of that region, or null.
    [[nodiscard]] const SimulatedRegion* find(const std::string& region) const;

    std::vector<SimulatedRegion> regions;
    std::map<std::string, ServerPlace> addresses;

private:
    [[nodiscard]] bool is_cut(ServerPlace from, ServerPlace to) const;

    Distribution delay_;
    Prng prng_;
    std::vector<RegionStep> cuts_;
};

}  // namespace drover::sim
