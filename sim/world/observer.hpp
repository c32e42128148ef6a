// Interfaces through which the simulated cluster calls the layers above it: workloads, faults and
// checkers. The cluster includes no header of those layers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/client/boundary.hpp"
#include "engine/server/boundary.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class NodeProcess;
class ServerProcess;
class World;

// The base of every workload, fault source and checker in a World. A part must be copyable and must
// not keep a pointer into its world, because it is copied with the world.
class Part {
public:
    virtual ~Part() = default;

    // Schedules the part's first events. A run calls this once, at time zero.
    virtual void start(World& /*world*/) {}

protected:
    Part() = default;
    Part(const Part&) = default;
    Part& operator=(const Part&) = default;
};

// A part that is notified of events in the cluster (see World::notify). Every hook does nothing by
// default.
class Observer : public Part {
public:
    virtual void server_started(World& /*world*/, const ServerProcess& /*server*/) {}
    virtual void step_begins(World& /*world*/, const ServerProcess& /*server*/,
                             std::span<const server::Input> /*inputs*/) {}
    // Runs after every step of a server, before the step's effects are executed.
    virtual void server_stepped(World& /*world*/, const ServerProcess& /*server*/,
                                const std::vector<server::Effect>& /*effects*/) {}
    virtual void log_written(World& /*world*/, const ServerProcess& /*server*/,
                             const raft::WriteLog& /*write*/) {}
    virtual void message_sent(World& /*world*/, const ServerProcess& /*server*/,
                              const server::PeerMessage& /*message*/) {}
    // Runs when all servers have been replaced by empty ones, before the new servers start.
    virtual void servers_replaced(World& /*world*/) {}
    virtual void write_acknowledged(World& /*world*/, const schema::Response& /*response*/) {}
    virtual void agent_step_begins(World& /*world*/, const NodeProcess& /*node*/,
                                   std::span<const client::Input> /*inputs*/) {}
    // Runs after every step of a node's agent, before the step's effects are executed.
    virtual void agent_stepped(World& /*world*/, const NodeProcess& /*node*/,
                               std::span<const client::Effect> /*effects*/) {}
    // Runs when an agent asks its driver for a start. The process may begin much later, or never.
    virtual void start_requested(World& /*world*/, const NodeProcess& /*node*/,
                                 const client::StartTask& /*start*/) {}
    virtual void task_started(World& /*world*/, const NodeProcess& /*node*/,
                              const schema::Allocation& /*allocation*/,
                              const client::TaskKey& /*key*/) {}
    virtual void task_ended(World& /*world*/, const NodeProcess& /*node*/,
                            const client::TaskKey& /*key*/, const client::ExitStatus& /*status*/) {}
    // `from` is the network endpoint of a node, or absent for a client beside the server. The
    // server receives `id` as the request's ticket.
    virtual void request_sent(World& /*world*/, std::uint64_t /*id*/,
                              std::optional<std::uint32_t> /*from*/, std::uint32_t /*server*/,
                              const schema::Request& /*request*/) {}
    // `response` is null if none came.
    virtual void request_closed(World& /*world*/, std::uint64_t /*id*/,
                                const schema::Response* /*response*/) {}
    // Runs before a timeline step acts on one machine (a network endpoint), or on no machine.
    virtual void step_performed(World& /*world*/, const Step& /*step*/,
                                std::optional<std::uint32_t> /*machine*/) {}
    // Runs after the process on a machine has started, ended or paused.
    virtual void machine_changed(World& /*world*/, std::uint32_t /*machine*/) {}
    virtual void crash_point_passed(World& /*world*/, std::uint32_t /*machine*/,
                                    std::size_t /*unsynced_writes*/) {}
    // `step` describes a random fault in the words of a timeline step.
    virtual void swarm_struck(World& /*world*/, const std::string& /*step*/) {}
    virtual void allocation_files_deleted(World& /*world*/, const Uuid& /*allocation*/) {}
    // Runs between two events, at most once per 100 ms of simulated time.
    virtual void poll(World& /*world*/) {}
    // Runs once at the end of a run that has not failed.
    virtual void finish(World& /*world*/) {}
};

// The part that crashes processes and decides when they restart.
class FaultInjector : public Part {
public:
    virtual void crash(World& world, std::uint32_t server, Persist persist,
                       std::optional<Duration> restart_after) = 0;
    // Like crash(), but no other fault may restart the server earlier.
    virtual void crash_for(World& world, std::uint32_t server, Persist persist,
                           std::optional<Duration> restart_after) = 0;
    virtual void kill_agent(World& world, std::uint32_t node, Duration back_after) = 0;
    // Cuts the machine's power. No other fault brings it back earlier.
    virtual void switch_off(World& world, std::uint32_t node, Duration back_after) = 0;
    // A server calls this when it writes log entries. If a `crash-after-append` step is pending,
    // the result is the downtime, and the caller must crash the server.
    [[nodiscard]] virtual std::optional<Duration> take_append_crash(std::uint32_t server) = 0;
};

// The part that varies the settings and the timing of the cluster from seed to seed.
class Perturbations : public Part {
public:
    // Returns the scenario's knobs with this run's random choices applied.
    [[nodiscard]] virtual Knobs knobs(Knobs base) const = 0;
    [[nodiscard]] virtual Chance task_exit_chance() const = 0;
    // These return the extra time that one disk sync, cleanup, plan or engine step takes.
    [[nodiscard]] virtual Duration cleanup_delay(Prng& prng) const = 0;
    [[nodiscard]] virtual Duration disk_delay(Prng& prng) const = 0;
    [[nodiscard]] virtual Duration plan_delay(Prng& prng) const = 0;
    [[nodiscard]] virtual Duration step_delay(Prng& prng) const = 0;
};

}  // namespace drover::sim
