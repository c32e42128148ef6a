// The scripted part of a scenario: when each step of the timeline is due, and whom it means.
// What it does is in sim/script/verbs. Verbs and random faults (swarm.hpp) use the same deeds.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/script/faults/step_progress.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;
struct Invocation;

class Faults final : public FaultInjector {
public:
    Faults(const Scenario& scenario, const Prng& root);

    void start(World& world) override { begin_round(world, 1); }
    // Schedules the steps of one chaos phase.
    void begin_round(World& world, std::uint32_t round);
    // Schedules the steps that were appended to the timeline during the first chaos phase.
    void take_new_steps(World& world);
    // Performs the first step whose condition has come true; false if there is none.
    bool look(World& world, const Facts& facts);
    // The chaos is over: the network is whole, and every server that crashed comes back.
    void heal(World& world);

    // ---- deeds

    void crash(World& world, std::uint32_t server, Persist persist,
               std::optional<Duration> restart_after) override;
    void crash_for(World& world, std::uint32_t server, Persist persist,
                   std::optional<Duration> restart_after) override;
    // It gets another address while it runs, or stops in order and comes back with one.
    void move(World& world, std::uint32_t server, std::optional<Duration> restart_after);
    void lose_node(World& world, std::uint32_t node, std::optional<Duration> back_after);
    void kill_agent(World& world, std::uint32_t node, Duration back_after) override;
    void switch_off(World& world, std::uint32_t node, Duration back_after) override;
    void cut(World& world, std::set<Endpoint> from, std::set<Endpoint> to, bool one_way,
             std::optional<Duration> lasting);
    // Performs a step that is not in the timeline. Its action must not be left pending.
    void strike(World& world, const Step& step);
    void restart_server(World& world, std::uint32_t server, Duration delay);
    // Like kill_agent(), and no other fault's restart brings the agent back earlier.
    void kill_agent_for(World& world, std::uint32_t node, Duration back_after);
    void stop_in_order(World& world, std::uint32_t server, std::function<void(World&)> then);
    // A step may say how long a machine is dead; no time: for as long as the faults last. Whatever
    // would start it earlier does not, but for a step that restarts it.
    void keep_dead(const World& world, Endpoint machine, std::optional<Duration> time);
    // Forgets how long the machine's agent was to stay down.
    void cancel_downtime(const World& world, Endpoint machine);

    // ---- for the actions of verbs

    std::set<Endpoint> select_endpoints(World& world, const std::vector<Selector>& selectors,
                                        bool& lacks_target);
    void finish_target(StepProgress::RoundId round) { rounds_.finish_target(round, true); }
    [[nodiscard]] Prng& prng() { return prng_; }
    [[nodiscard]] bool is_over() const { return over_; }
    // The target is finished when the server has crashed.
    void crash_after_append(std::uint32_t server, StepProgress::RoundId round, Duration downtime) {
        append_crashes_.emplace(server, AppendCrash{round, downtime});
    }

    [[nodiscard]] std::optional<Duration> take_append_crash(std::uint32_t server) override;

    // Empty if every step is done.
    [[nodiscard]] std::string unfinished_steps(const Facts& facts) const {
        return rounds_.describe_unfinished(facts);
    }

private:
    struct Progress {
        bool armed{};  // waits for its condition
        std::optional<Instant> started_at;
        bool done{};
    };
    // One target of one round of a step.
    struct Target {
        std::size_t step{};
        StepProgress::RoundId round{};
        Endpoint machine{};
        bool is_last{};
    };
    struct AppendCrash {
        StepProgress::RoundId round{};
        Duration downtime{};
    };
    [[nodiscard]] bool stays_dead(const World& world, Endpoint machine) const;

    void due(World& world, std::size_t step);
    void perform(World& world, std::size_t step);
    void perform_on_targets(World& world, std::size_t step);
    void perform_on_target(World& world, const Target& target);
    void start_machine(World& world, std::uint32_t node);
    void started(World& world, std::size_t step);
    void done(World& world, std::size_t step);

    const Scenario* scenario_;
    Prng prng_;
    std::vector<Progress> progress_;
    StepProgress rounds_;
    std::multimap<std::uint32_t, AppendCrash> append_crashes_;  // by server
    std::map<Endpoint, Instant> dead_until_;
    std::map<std::uint32_t, Instant> agent_dead_until_;  // by node
    bool over_{};
};

}  // namespace drover::sim
