#include "sim/run/regions/federated_worlds.hpp"

#include <algorithm>

#include "engine/regions/directory.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/state/rules/global_rows.hpp"
#include "sim/run/regions/gateway_host.hpp"
#include "sim/run/regions/region_swarm.hpp"

namespace drover::sim {
namespace {

template <class Kind>
std::int64_t count_named(const state::StateView& view, std::string_view name) {
    std::int64_t count = 0;
    for (const auto& row : view.tables().of<Kind>().all()) count += row->name() == name ? 1 : 0;
    return count;
}

// Counts the servers of other regions, as the region's first running server lists them.
std::int64_t count_members(const SimulatedRegion& region, std::string_view fact) {
    const GatewayHost* const host = region.running_host();
    if (host == nullptr) return 0;
    const regions::Directory directory{host->members()};
    std::int64_t count = 0;
    for (const auto& [name, other] : directory.regions()) {
        if (name == region.name()) continue;
        for (const membership::RemoteServer& server : other.servers) {
            const std::string_view state = server.has_left            ? "region.members.left"
                                           : !server.is_alive         ? "region.members.failed"
                                           : other.is_foreign(server) ? "region.members.foreign"
                                                                      : "region.members.alive";
            count += state == fact ? 1 : 0;
        }
    }
    return count;
}

}  // namespace

class FederatedWorlds::RegionObserver : public Observer, public Facts {
public:
    RegionObserver(FederatedWorlds& all, SimulatedRegion& region) : all_{&all}, region_{&region} {}

    void server_started(World&, const ServerProcess& server) override {
        region_->hosts[server.number()]->start();
    }
    void server_stepped(World&, const ServerProcess& server,
                        const std::vector<server::Effect>&) override {
        all_->server_stepped(*region_, server);
    }
    void machine_changed(World& world, std::uint32_t machine) override {
        if (machine < world.servers.size() && !world.servers[machine].runs())
            region_->hosts[machine]->stop();
    }
    void servers_replaced(World&) override { region_->latest = {}; }

    [[nodiscard]] std::int64_t fact(std::string_view name,
                                    std::string_view argument) const override {
        const state::StateView& view = region_->latest;
        if (name == "region.policy") return count_named<state::AclPolicies>(view, argument);
        if (name == "region.role") return count_named<state::AclRoles>(view, argument);
        if (name == "region.token") return count_named<state::AclTokens>(view, argument);
        if (name.starts_with("region.members.")) return count_members(*region_, name);
        if (name == "region.follows") {
            const schema::Region* const row = state::region_row(view.tables());
            return row != nullptr && row->authority().region() == argument ? 1 : 0;
        }
        const ServerProcess* const leader = region_->world->leader();
        const auto status = leader ? region_->hosts[leader->number()]->status() : nullptr;
        if (!status) return 0;
        if (name == "region.behind") return status->replication().problem().empty() ? 0 : 1;
        return Duration{status->replication().lag()} / std::chrono::seconds{1};
    }

private:
    FederatedWorlds* all_;
    SimulatedRegion* region_;
};

FederatedWorlds::FederatedWorlds(const RegionsScenario& scenario, std::uint64_t seed)
    : scenario_{scenario},
      prng_{Prng{seed}.stream("federation")},
      wan_{scenario, prng_.stream("links")},
      operator_{scenario, wan_, prng_.stream("operator")} {
    for (const RegionSpec& spec : scenario.regions) wan_.regions.push_back({&spec});
}

void FederatedWorlds::add_parts(std::size_t cluster, Parts& parts) {
    parts.add(RegionObserver{*this, wan_.regions[cluster]});
}

// One server of each region joins one server of the first region.
void FederatedWorlds::start(const std::vector<World*>& worlds) {
    for (std::size_t i = 0; i < worlds.size(); ++i) {
        SimulatedRegion& region = wan_.regions[i];
        region.world = worlds[i];
        region.world->region_facts = &region.world->part<RegionObserver>();
        for (const ServerProcess& server : region.world->servers) {
            region.hosts.push_back(
                std::make_shared<GatewayHost>(wan_, ServerPlace{i, server.number()}));
        }
        if (i == 0) continue;
        region.world->at(Instant{region.spec->joins_at},
                         [host = region.hosts.front().get()](World&) { host->join({}); });
    }
    std::vector<RegionStep> steps = scenario_.timeline;
    if (scenario_.has_swarm) std::ranges::move(drawn_steps(), std::back_inserter(steps));
    operator_.start(steps);
}

std::vector<RegionStep> FederatedWorlds::drawn_steps() const {
    return draw_region_steps(scenario_, prng_.stream("swarm"));
}

void FederatedWorlds::server_stepped(SimulatedRegion& region, const ServerProcess& server) {
    if (server.view().applied_index() > region.latest.applied_index()) {
        const state::StateView before = std::exchange(region.latest, server.view());
        replicas_.state_changed(region, before);
        rollouts_.state_changed(region, before.applied_index());
    }
    region.hosts[server.number()]->step();
}

void FederatedWorlds::heal() {
    wan_.heal();
    healed_at_ = wan_.regions.front().world->now();
}

std::string FederatedWorlds::missing_member() const {
    std::vector<std::pair<const SimulatedRegion*, const GatewayHost*>> running;
    for (const SimulatedRegion& region : wan_.regions) {
        for (const auto& host : region.hosts) {
            if (host->runs()) running.emplace_back(&region, host.get());
        }
    }
    for (const auto& [region, host] : running) {
        const std::string& own = region->name();
        const auto expected = std::ranges::count_if(
            running, [&](const auto& other) { return other.first->name() != own; });
        const auto listed = std::ranges::count_if(host->members(), [&](const auto& member) {
            return member.is_alive && member.card.region != own;
        });
        if (listed == expected) continue;
        return host->server().info().name() + " lists " + std::to_string(listed) + " of the " +
               std::to_string(expected) + " servers of other regions as alive";
    }
    return {};
}

std::string FederatedWorlds::missing() const {
    if (healed_at_) replicas_.check_revocations(*healed_at_);
    if (operator_.is_waiting()) return "a request to a region has no response";
    if (auto reason = missing_member(); !reason.empty()) return reason;
    if (auto reason = unexplained_rollout(wan_); !reason.empty()) return reason;
    return replicas_.difference();
}

}  // namespace drover::sim
