// Everything that must hold while a world runs, each in a file of its own. They look at the engines
// through the accessors that are there for that, keep their own memory, and own no copy of the
// engines' logic. The first violation ends the run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/server/boundary.hpp"
#include "sim/checks/causes.hpp"
#include "sim/checks/liveness.hpp"
#include "sim/checks/placement/placement_checker.hpp"
#include "sim/checks/placement/summaries.hpp"
#include "sim/checks/placement/task_order.hpp"
#include "sim/checks/raft/durability_checker.hpp"
#include "sim/checks/raft/protocol.hpp"
#include "sim/checks/raft/raft_checker.hpp"
#include "sim/checks/raft/state_checker.hpp"
#include "sim/checks/rollouts/job_changes.hpp"
#include "sim/checks/rollouts/rolling_restarts.hpp"
#include "sim/checks/variable_keys.hpp"
#include "sim/world/observer.hpp"

namespace drover::schema {
class Allocation;
class Response;
}  // namespace drover::schema

namespace drover::sim {

class NodeProcess;
class ServerProcess;
class World;

class Checkers final : public Observer {
public:
    void server_started(World& world, const ServerProcess& server) override;
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void log_written(World& world, const ServerProcess& server,
                     const raft::WriteLog& write) override;
    void message_sent(World& world, const ServerProcess& server,
                      const server::PeerMessage& message) override;
    void servers_replaced(World& world) override;
    void write_acknowledged(World& world, const schema::Response& response) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;
    void poll(World& world) override;
    void finish(World& world) override;

    [[nodiscard]] const PlacementChecker& placements() const { return placement_; }

private:
    // All that the judges of logs, states and placements see of a step.
    struct Standing {
        raft::Term term;
        raft::Index commit;
        std::uint64_t applied{};
        bool elected{};
        friend bool operator==(const Standing&, const Standing&) = default;
    };
    [[nodiscard]] bool stands_as_before(const ServerProcess& server);
    void snapshot_part_sent(World& world, const server::SnapshotPart& part);

    std::vector<std::optional<Standing>> standings_;  // after each server's last step
    RaftChecker raft_;
    ProtocolChecker protocol_;
    StateChecker state_;
    DurabilityChecker durability_;
    PlacementChecker placement_;
    TaskOrderChecker task_order_;
    DrainChecker drains_;
    RollingRestartChecker rolling_restarts_;
    JobChangeChecker job_changes_;
    CauseChecker causes_;
    LivenessChecker liveness_;
    VariableKeyChecker variable_keys_;
    std::map<raft::RaftId, std::uint64_t> snapshot_rounds_;  // the last that was seen, by receiver
};

}  // namespace drover::sim
