// Takes snapshots of simulated clusters.
#pragma once

#include "engine/server/snapshots/snapshot.hpp"
#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

inline Scenario scenario_with(const std::string& text,
                              std::shared_ptr<const ImportedState> state = {}) {
    auto scenario =
        read_scenario("format: sim/1\nname: test\n" + text, "test.yaml", std::move(state));
    return scenario ? *scenario : throw std::runtime_error{scenario.error().message};
}

// Returns an empty string if no server leads at that time.
inline std::string snapshot_at(const Scenario& scenario, std::optional<Duration> time,
                               std::uint64_t seed = 1) {
    std::string bytes;
    const auto save = [&](World& world) {
        const ServerProcess* const leader = world.leader();
        if (leader == nullptr) return;
        const raft::Index index{leader->view().applied_index()};
        bytes =
            server::snapshot_file({{}, leader->view(), {index, leader->term(), leader->conf()}});
    };
    (void)run(scenario, seed, RunOptions{.until = time, .at_end = save});
    return bytes;
}

// Each node has room for four instances of `web` or `cache`.
inline const std::string& shop_snapshot() {
    static const std::string bytes = snapshot_at(scenario_with(R"(
cluster:
  servers: {count: 3, datacenters: [east, west]}
  nodes:
    - {count: 2, datacenter: east, mem: 4200MiB, meta: {zone: a, password: PLANTED}}
    - {count: 1, datacenter: west, mem: 4200MiB}
load:
  - job: {id: agent, type: system, at: 3s}
  - job: {id: web, count: 3, mem: 1GiB, distinct_hosts: true, at: 4s, service: {check: 5s}}
  - job: {id: cache, count: 5, mem: 1GiB, priority: 20, at: 6s}
  - client: {kind: variable-writer}
)"),
                                                 std::chrono::seconds{30});
    return bytes;
}

}  // namespace drover::sim
