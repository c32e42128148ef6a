// The simulated world: virtual time, the processes in it, the network between them, and what they
// are asked to do. Everything that a run does is a function of (scenario, seed, engine). The world
// is a value: a copy of it has the same future.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/base/prng.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/predicate.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/census.hpp"
#include "sim/world/external/external_services.hpp"
#include "sim/world/hardware.hpp"
#include "sim/world/kernel/background.hpp"
#include "sim/world/kernel/coverage.hpp"
#include "sim/world/kernel/event_queue.hpp"
#include "sim/world/kernel/fault_sites.hpp"
#include "sim/world/kernel/marks.hpp"
#include "sim/world/kernel/trace.hpp"
#include "sim/world/network/connections.hpp"
#include "sim/world/network/join_handshakes.hpp"
#include "sim/world/network/message_filters.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/nodes/node_process.hpp"
#include "sim/world/parts.hpp"
#include "sim/world/servers/server_process.hpp"

namespace drover::sim {

// Where a server listens before it ever moves; they count from 0.
[[nodiscard]] std::string first_address(std::uint32_t server);

struct Failure {
    Class verdict{};
    std::string check;  // "election-safety", "capacity", …
    std::string message;
    Instant at{};
};

class World : public Facts {
public:
    // Servers and nodes can run only with a FaultInjector and Perturbations among the parts.
    // make_world() in sim/run/assembly.hpp builds a world with all parts.
    World(const Scenario& scenario, std::uint64_t seed, Trace trace, Background& background,
          Parts parts = {});

    // ---- workloads, faults and checkers

    template <class Type>
    [[nodiscard]] Type& part() {
        return parts_.get<Type>();
    }
    template <class Type>
    [[nodiscard]] const Type& part() const {
        return parts_.get<Type>();
    }
    // Schedules the first start of every machine.
    void boot();
    void start_parts() {
        parts_.for_each([this](Part& one) { one.start(*this); });
    }
    // Calls one hook of every observer, as in `notify(&Observer::server_started, server)`.
    template <class Hook, class... Values>
    void notify(Hook hook, const Values&... values) {
        parts_.for_each_observer_of<Hook>([&](Observer& one) { (one.*hook)(*this, values...); });
    }

    // ---- time

    void at(Instant when, Action action) { queue_.push(std::max(when, now_), std::move(action)); }
    void after(Duration delay, Action action) {
        queue_.push(std::max(now_ + delay, now_), std::move(action));
    }
    [[nodiscard]] Instant now() const { return now_; }
    [[nodiscard]] WallTime wall() const { return began_at_ + now_.time_since_epoch(); }
    // These read the clock of one machine. Its engines see no other time.
    [[nodiscard]] Instant now(Endpoint machine) const {
        return hardware[machine].clock.monotonic(now_);
    }
    [[nodiscard]] WallTime wall(Endpoint machine) const {
        return hardware[machine].clock.wall(now_) + (began_at_ - first_wall_time);
    }
    // Converts an engine's deadline to the true time.
    [[nodiscard]] std::optional<Instant> true_time(Endpoint machine,
                                                   std::optional<Instant> deadline) const {
        return deadline ? hardware[machine].clock.fires_at(*deadline, now_) : deadline;
    }
    [[nodiscard]] bool has_future() const { return !queue_.empty(); }
    [[nodiscard]] Instant next_event_at() const { return queue_.next_at(); }
    // A task answers probes differently from then on: conditions need an event to see that.
    void note_probe_change(Instant when) {
        if (when > now_) at(when, [](World& later) { ++later.census.task_changes; });
    }
    // Runs the next event.
    void advance() {
        now_ = queue_.next_at();
        const ArmedSites armed{fault_sites.armed_at(now_, root_)};
        queue_.run_next(*this);
    }

    // ---- what is known

    [[nodiscard]] std::int64_t fact(std::string_view name,
                                    std::string_view argument) const override;
    [[nodiscard]] std::int64_t state_fact(const state::StateView& view, std::string_view name,
                                          std::string_view argument) const;
    // The index of the imported state, or 0. What is older has not happened in this world.
    [[nodiscard]] std::uint64_t imported_index() const;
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
    // Adds a machine, whose agent does not run yet.
    NodeProcess& add_node(std::shared_ptr<const schema::Node> node);
    // The node must exist.
    [[nodiscard]] const NodeProcess& node_with_id(const Uuid& id) const;

    // Crashes the server for the rest of the run: no fault restarts a frozen server.
    void freeze(std::uint32_t server);
    // Convergence ignores the server like a frozen one, although it may run.
    void leave_out(std::uint32_t server) { frozen_.insert(server); }
    [[nodiscard]] bool frozen(std::uint32_t server) const { return frozen_.contains(server); }

    // Counts a crash point of the machine. If the result is not empty, the caller must crash.
    [[nodiscard]] std::optional<PlannedCrash> pass_crash_point(Endpoint machine,
                                                               std::size_t unsynced_writes);
    // Returns "server-2" or "node-7".
    [[nodiscard]] std::string machine_name(Endpoint machine) const;

    // A check counts each case that it looks at, whether it then passes, excuses or fails it.
    void judge(CheckName check, std::uint64_t cases = 1) { coverage.checks.count(check, cases); }
    // A check asks this about a case that it would otherwise fail. Returns true, and counts the
    // excuse, if its cause at `since` is still within the bound in scenario/excuses.cpp.
    [[nodiscard]] bool excuses(std::string_view name, Instant since);
    // A check that does not look at every case counts them by a row of scenario/omissions.cpp.
    void omit(std::string_view name, Tally::Share share) {
        coverage.checks.count(omission_named(name), share);
    }
    // Counts one such case, and returns `is_omitted`.
    bool omits(std::string_view name, bool is_omitted) {
        omit(name, {is_omitted ? 0U : 1U, is_omitted ? 1U : 0U});
        return is_omitted;
    }
    // The first failure stands; later ones are its consequences.
    void fail(CheckName judge, std::string message);
    [[nodiscard]] const std::optional<Failure>& failure() const { return failure_; }

    const Scenario& scenario;
    Background& background;
    Trace trace;
    Marks marks;
    Coverage coverage;
    Census census;
    Network network;
    MessageFilters filters;
    FaultSites fault_sites;
    std::vector<Hardware> hardware;  // by endpoint
    ExternalServices external;
    Requests requests;
    std::vector<ServerProcess> servers;
    Connections connections;
    JoinHandshakes join_handshakes;
    std::vector<NodeProcess> nodes;
    const Facts* region_facts{};  // null unless the scenario has regions

private:
    [[nodiscard]] std::uint64_t times_seen(std::string_view mark) const;
    [[nodiscard]] std::int64_t leader_fact(std::string_view name) const;
    [[nodiscard]] std::int64_t server_fact(std::string_view name, std::string_view argument) const;
    [[nodiscard]] std::int64_t node_fact(const state::StateView& view, std::string_view name,
                                         std::string_view argument) const;
    [[nodiscard]] std::int64_t deployment_fact(const state::StateView& view, std::string_view name,
                                               std::string_view argument) const;
    void import_machines(const ImportedState& state);

    Parts parts_;
    std::set<std::uint32_t> frozen_;
    Prng root_;
    EventQueue queue_;
    std::map<Uuid, std::size_t> node_numbers_;
    WallTime began_at_{first_wall_time};
    Instant now_{};
    std::optional<Failure> failure_;
};

}  // namespace drover::sim
