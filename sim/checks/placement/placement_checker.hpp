// What the scheduler must never do, whatever fails: place one allocation name twice, give a node
// more than it has, give a device or a core to two, or one that is not to be had, or choose a node
// that the job refuses; and what a node agent must never do: run two processes of one task at a
// time. One whose client is out of reach may have a replacement beside it, until it has been
// taken back. MachineResources and SingleInstances judge what the machines make of this.
#pragma once

#include <cstdint>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/server/boundary.hpp"
#include "engine/state/view.hpp"
#include "sim/checks/placement/completions.hpp"
#include "sim/checks/placement/final_ends.hpp"
#include "sim/checks/placement/finished_work.hpp"
#include "sim/checks/placement/placement_ledger.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::schema {
class Allocation;
}

namespace drover::sim {

class NodeProcess;
class ServerProcess;
class World;

class PlacementChecker {
public:
    void server_stepped(World& world, const ServerProcess& server);
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key);

    // Notes which allocations the entries are about.
    void log_written(const raft::WriteLog& write);
    // Everything once more, whatever changed when.
    void finish(World& world);

    // When an allocation of a system job has last failed, by job and node.
    using Failures = std::map<std::pair<std::string, Uuid>, Instant>;
    [[nodiscard]] const Failures& system_failures() const { return system_failures_; }

private:
    // The allocations that entries up to this view changed; all of them, and an account begun
    // anew, where that is not known.
    [[nodiscard]] std::vector<Uuid> changed(const state::StateView& view);
    [[nodiscard]] std::vector<Uuid> everything(const state::StateView& view);
    void check(World& world, const state::StateView& view, std::vector<Uuid> changed);
    void note_failure(World& world, const state::AllocationPtr& row);
    void check_names(World& world, const state::StateView& view,
                     const PlacementLedger::Clash& clash) const;
    static void check_return(World& world, const state::StateView& view,
                             const state::AllocationRow& row);
    void check_capacity(World& world, const state::StateView& view, const Uuid& node) const;
    void check_devices(World& world, const state::StateView& view, const Uuid& node);
    void check_cores(World& world, const state::StateView& view, const Uuid& node);
    void check_constraints(World& world, const state::StateView& view,
                           const state::AllocationRow& row);
    static void check_preemption(World& world, const state::StateView& view,
                                 const state::AllocationRow& evicted);
    // Which checks have anything to judge in this scenario; the others cost time in a large one.
    struct Needed {
        bool devices{}, cores{};
    };
    const Needed& needed(const World& world);

    std::uint64_t checked_index_{0};  // of the allocations table, over all servers
    PlacementLedger ledger_;
    Failures system_failures_;
    FinishedWorkChecker finished_work_;
    FinalStatusChecker final_ends_;
    CompletionChecker completions_;
    // Only what an entry names is looked at once it is applied, and everything in the end: a large
    // world would spend its time here.
    std::map<std::uint64_t, std::map<std::uint64_t, std::vector<Uuid>>> noted_;  // index, term
    std::optional<Needed> needed_;
};

}  // namespace drover::sim
