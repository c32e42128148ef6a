// Compares each service and system job before and after a server has applied entries, and passes
// the difference to the checks `disruption-budget` and `replacement-version`.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "engine/server/boundary.hpp"
#include "engine/state/view.hpp"

namespace drover::sim {

class ServerProcess;
class World;

struct JobSnapshot {
    state::JobPtr job;
    state::DeploymentPtr deployment;         // the latest one
    std::vector<state::AllocationPtr> rows;  // sorted by ID
    std::set<Uuid> listed{}, failing{};      // in the catalog; and with a check that fails

    // Returns null if the job had no such allocation.
    [[nodiscard]] const state::AllocationRow* find(const Uuid& id) const;
};

// Both snapshots have the same version of the job. Several entries may lie between them.
struct JobChange {
    const state::StateView& view;  // the state of `after`
    const JobSnapshot& before;
    const JobSnapshot& after;
    std::uint32_t level{};  // the feature level of `before`
};

class JobChangeChecker {
public:
    void log_written(const ServerProcess& server, const raft::WriteLog& write);
    void server_stepped(World& world, const ServerProcess& server);

private:
    state::StateView checked_;
    std::uint64_t other_release_index_{};  // an earlier release may have decided entries up to here
};

}  // namespace drover::sim
