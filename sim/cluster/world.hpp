// The simulated world: virtual time, the processes in it, the network between them, and what they
// are asked to do. Everything that a run does is a function of (scenario, seed, engine). The world
// is a value: a copy of it has the same future.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/base/prng.hpp"
#include "sim/checkers/checkers.hpp"
#include "sim/cluster/census.hpp"
#include "sim/cluster/connections.hpp"
#include "sim/cluster/join_handshakes.hpp"
#include "sim/cluster/network.hpp"
#include "sim/cluster/node_process.hpp"
#include "sim/cluster/requests.hpp"
#include "sim/cluster/server_process.hpp"
#include "sim/faults/faults.hpp"
#include "sim/faults/swarm.hpp"
#include "sim/kernel/background.hpp"
#include "sim/kernel/event_queue.hpp"
#include "sim/kernel/marks.hpp"
#include "sim/kernel/trace.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/predicate.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/workloads/acl_tokens.hpp"
#include "sim/workloads/backups.hpp"
#include "sim/workloads/drains.hpp"
#include "sim/workloads/event_subscribers.hpp"
#include "sim/workloads/list_readers.hpp"
#include "sim/workloads/members.hpp"
#include "sim/workloads/rollouts.hpp"
#include "sim/workloads/variable_locks.hpp"
#include "sim/workloads/workload.hpp"

namespace drover::sim {

// Where a server listens before it ever moves; they count from 0.
[[nodiscard]] std::string first_address(std::uint32_t server);

constexpr WallTime first_wall_time{1'767'225'600'000'000'000};  // 2026-01-01T00:00:00Z

struct Failure {
    Class verdict{};
    std::string check;  // "election-safety", "capacity", …
    std::string message;
    Instant at{};
};

class World : public Facts {
public:
    World(const Scenario& scenario, std::uint64_t seed, Trace trace, Background& background);

    // ---- time

    void at(Instant when, Action action) { queue_.push(std::max(when, now_), std::move(action)); }
    void after(Duration delay, Action action) {
        queue_.push(std::max(now_ + delay, now_), std::move(action));
    }
    [[nodiscard]] Instant now() const { return now_; }
    [[nodiscard]] WallTime wall() const { return first_wall_time + now_.time_since_epoch(); }
    [[nodiscard]] bool has_future() const { return !queue_.empty(); }
    [[nodiscard]] Instant next_event_at() const { return queue_.next_at(); }
    // A task answers probes differently from then on: conditions need an event to see that.
    void note_probe_change(Instant when) {
        if (when > now_) at(when, [](World& later) { ++later.census.task_changes; });
    }
    // Runs the next event.
    void advance() {
        now_ = queue_.next_at();
        queue_.run_next(*this);
    }

    // ---- what is known

    [[nodiscard]] std::int64_t fact(std::string_view name,
                                    std::string_view argument) const override;
    [[nodiscard]] Prng stream(std::string_view name, std::uint64_t number = 0) const {
        return root_.stream(name, number);
    }
    [[nodiscard]] Endpoint endpoint_of_node(std::size_t node) const {
        return static_cast<Endpoint>(servers.size() + node);
    }
    // Of a job under load, or of one made from it.
    [[nodiscard]] state::JobKey key_of(std::string_view job) const;
    // The running server that leads in the highest term; none while there is none.
    [[nodiscard]] const ServerProcess* leader() const;
    // The state that has come furthest among the running servers; none while none runs.
    [[nodiscard]] const ServerProcess* most_advanced() const;

    // The running server that listens there; null: nobody does.
    [[nodiscard]] ServerProcess* listener(std::string_view address);

    // The first failure stands; later ones are its consequences.
    void fail(JudgeName judge, std::string message);
    [[nodiscard]] const std::optional<Failure>& failure() const { return failure_; }

    const Scenario& scenario;
    Background& background;
    Trace trace;
    Marks marks;
    Census census;
    Network network;
    Requests requests;
    std::vector<ServerProcess> servers;
    Connections connections;
    Greetings greetings;
    std::vector<NodeProcess> nodes;
    Workload workload;
    Readers readers;
    Subscribers subscribers;
    TokenHolders token_holders;
    LockHolders lock_holders;
    Members members;
    Drains drains;
    Rollouts rollouts;
    Faults faults;
    SwarmFaults swarm;
    Checkers checkers;
    Backups backups;

private:
    [[nodiscard]] std::uint64_t times_seen(std::string_view mark) const;
    [[nodiscard]] std::int64_t leader_fact(std::string_view name) const;
    [[nodiscard]] std::int64_t server_fact(std::string_view name, std::string_view argument) const;
    [[nodiscard]] std::int64_t node_fact(const state::StateView& view, std::string_view name,
                                         std::string_view argument) const;
    [[nodiscard]] std::int64_t deployment_fact(const state::StateView& view, std::string_view name,
                                               std::string_view argument) const;
    [[nodiscard]] std::int64_t state_fact(std::string_view name, std::string_view argument) const;

    Prng root_;
    EventQueue queue_;
    Instant now_{};
    std::optional<Failure> failure_;
};

}  // namespace drover::sim
