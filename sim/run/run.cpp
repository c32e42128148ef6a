#include "sim/run/run.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "sim/cluster/world.hpp"
#include "sim/faults/faults.hpp"
#include "sim/faults/swarm.hpp"
#include "sim/import/imported_state.hpp"
#include "sim/run/assembly.hpp"
#include "sim/run/assertions.hpp"
#include "sim/run/convergence.hpp"
#include "sim/run/fact_cache.hpp"
#include "sim/run/quiescence.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/workloads/workload.hpp"

namespace drover::sim {
namespace {

// The world must stay converged this long: one lucky moment is not rest.
constexpr Duration rest = std::chrono::seconds{1};
// Then it must be idle for so long, in which agents say that they live; and so often it may try,
// since rollouts and delays that had begun come to their end.
constexpr Duration idle_time = std::chrono::seconds{10};
constexpr int idle_attempts = 6;

// Nothing that ends by itself has so many events at one moment.
constexpr std::uint64_t moment_events_max = 1'000'000;

using WallClock = std::chrono::steady_clock;

// A look reads whole tables, so a large imported state gets fewer of them.
Duration look_interval_of(const Scenario& scenario) {
    const auto& state = scenario.cluster.state;
    const auto rows = state ? std::ssize(state->view.tables().of<state::Allocations>()) : 0;
    return std::chrono::milliseconds{100 + rows / 20};
}

class Run {
public:
    Run(const Scenario& scenario, std::uint64_t seed, const RunOptions& options)
        : scenario_{scenario},
          options_{options},
          seed_{seed},
          began_{WallClock::now()},
          background_{options.threads - 1},
          world_{make_world(scenario, seed, Trace{options.trace}, background_, options.add_parts)},
          facts_{world_},
          assertions_{scenario.checks} {}

    RunReport report() {
        if (options_.at_start) options_.at_start(world_);
        world_.boot();
        world_.start_parts();
        live_until(Instant{scenario_.phases.chaos});
        live_later_rounds();
        if (goes_on()) heal();
        if (goes_on() && !scenario_.swarm.unlimited) converge(scenario_.phases.converge);
        if (goes_on() && !scenario_.swarm.unlimited) stay_idle();
        if (goes_on() && !scenario_.swarm.unlimited) await_final_conditions();
        if (goes_on()) world_.notify(&Observer::finish);
        if (goes_on()) assertions_.look(world_, facts_);  // checkers leave marks too
        if (goes_on()) check_that_it_happened();
        if (options_.at_end) options_.at_end(world_);
        return make_report();
    }

private:
    [[nodiscard]] bool goes_on() const { return !world_.failure() && !is_cut_short_; }

    // Lets the world live until then, a failure, or the end of the budget.
    void live_until(Instant end) {
        if (options_.until) end = std::min(end, Instant{*options_.until});
        assertions_.look(world_, facts_);
        while (goes_on() && world_.has_future() && world_.next_event_at() <= end) {
            if (world_.next_event_at() >= next_look_) {
                world_.notify(&Observer::poll);
                next_look_ = world_.next_event_at() + look_interval_;
            }
            if (world_.next_event_at() != world_.now()) at_this_moment_ = 0;
            advance();
            check_budget();
        }
        // A quiet world has no events; its time passes all the same.
        world_.at(end, [](World&) {});
        while (goes_on() && world_.has_future() && world_.next_event_at() <= end) advance();
        assertions_.check_deadlines(world_);
        is_cut_short_ = options_.until == end.time_since_epoch();
    }

    // A step whose condition has come true is an event of its own.
    void advance() {
        world_.advance();
        do {
            assertions_.look(world_, facts_);
        } while (world_.part<Faults>().look(world_, facts_));
    }

    void check_budget() {
        if ((++steps_ & 0xfff) == 0) {
            if (WallClock::now() - began_ > scenario_.budget.wall)
                world_.fail("wall", "the budget of wall time is used up");
            if (options_.progress)
                options_.progress(world_.now().time_since_epoch(), world_.trace.count());
        }
        if (world_.trace.count() > scenario_.budget.events) {
            world_.fail("events", "the budget of events is used up");
        }
        if (++at_this_moment_ > moment_events_max)
            world_.fail("events",
                        "simulated time does not advance: events keep causing more events");
        if (world_.now().time_since_epoch() > scenario_.budget.sim) {
            world_.fail("sim", "the budget of simulated time is used up");
        }
    }

    // A rest heals nothing: the faults of the round before it must end by themselves.
    void live_later_rounds() {
        std::uint32_t number = 1;
        for (const Phases::Round& round : scenario_.phases.later_rounds) {
            world_.part<Workload>().rest(true);
            converge(round.converge);
            if (!goes_on()) return;
            world_.part<Workload>().rest(false);
            world_.trace.event(world_.now(), "round", 0, ++number);
            world_.part<Faults>().begin_round(world_, number);
            live_until(world_.now() + round.chaos);
        }
    }

    void heal() {
        healed_at_ = world_.now();
        world_.part<SwarmFaults>().stop(world_);
        world_.part<Workload>().stop();
        if (scenario_.phases.core_is_quorum) freeze_all_but_a_quorum();
        world_.part<Faults>().heal(world_);
        assertions_.heal(world_);
    }

    void freeze_all_but_a_quorum() {
        Prng prng = world_.stream("core");
        std::set<std::uint32_t> others;
        const std::size_t minority = (world_.servers.size() - 1) / 2;
        while (others.size() < minority) {
            others.insert(static_cast<std::uint32_t>(prng.below(world_.servers.size())));
        }
        for (const std::uint32_t server : others) world_.freeze(server);
    }

    void converge(Duration limit) {
        const Instant end = world_.now() + limit;
        Convergence convergence{world_};
        std::optional<Instant> since;
        while (goes_on() && world_.now() < end) {
            live_until(world_.now() + look_interval_);
            // On a slow cluster, the registers' clients can keep an evaluation pending for ever.
            if (!healed_at_ && end - world_.now() < limit / 4)
                world_.part<Workload>().pause_clients();
            const bool at_rest = convergence.missing(world_).empty();
            if (!at_rest || (healed_at_ && !assertions_.outstanding(world_).empty())) {
                since.reset();
                continue;
            }
            if (!since) since = world_.now();
            if (world_.now() - *since >= rest) return;
        }
        if (!goes_on()) return;
        std::string reason = convergence.missing(world_, true);
        if (reason.empty()) reason = assertions_.outstanding(world_);
        world_.fail("converge", "the healed cluster did not converge: " +
                                    (reason.empty() ? "time ran out" : reason));
    }

    void stay_idle() {
        std::string work;
        for (int attempt = 0; attempt < idle_attempts && goes_on(); ++attempt) {
            const IdleCheck since{world_};
            live_until(world_.now() + idle_time);
            work = since.work_done(world_);
            if (work.empty()) return;
        }
        if (goes_on()) world_.fail("idle", "the idle cluster wrote these log entries: " + work);
    }

    // A condition under `eventually` may come and go, as with tasks that exit by chance.
    void await_final_conditions() {
        const Instant end = *healed_at_ + scenario_.phases.converge;
        while (goes_on() && world_.now() < end && assertions_.false_now(facts_) != nullptr)
            live_until(world_.now() + look_interval_);
        if (goes_on()) assertions_.check_end(world_, facts_);
    }

    void check_that_it_happened() {
        std::string unfinished = world_.part<Faults>().unfinished_steps();
        if (!unfinished.empty()) world_.fail("timeline", std::move(unfinished));
        for (Endpoint machine = 0; machine < world_.hardware.size(); ++machine) {
            if (world_.hardware[machine].planned_crash)
                world_.fail("timeline", world_.machine_name(machine) + " misses its crash point");
        }
    }

    RunReport make_report() {
        RunReport report;
        report.seed = seed_;
        if (const auto& failure = world_.failure()) {
            report.verdict = failure->verdict;
            report.check = failure->check;
            report.message = failure->message;
            report.failed_at = failure->at.time_since_epoch();
        }
        const Expectation& expect = scenario_.expect;
        report.as_expected = report.verdict == expect.verdict &&
                             (expect.check.empty() || expect.check == report.check);
        report.drawn = world_.part<SwarmFaults>().describe();
        report.hash = world_.trace.hash();
        report.events = world_.trace.count();
        report.simulated = world_.now().time_since_epoch();
        report.wall = WallClock::now() - began_;
        const Network::Counts& counts = world_.network.counts();
        world_.marks.add("network.lost", counts.lost);
        world_.marks.add("network.duplicated", counts.duplicated);
        world_.marks.add("network.reordered", counts.reordered);
        world_.marks.add("network.slowed", counts.slowed);
        world_.marks.add("network.dropped_by_cut", counts.cut);
        report.marks = world_.marks;
        report.coverage = world_.coverage;
        report.sometimes = assertions_.sometimes();
        return report;
    }

    const Scenario& scenario_;
    const RunOptions& options_;
    std::uint64_t seed_;
    WallClock::time_point began_;
    Background background_;
    World world_;
    FactCache facts_;
    Assertions assertions_;
    std::optional<Instant> healed_at_;
    bool is_cut_short_{};
    Duration look_interval_{look_interval_of(scenario_)};
    Instant next_look_{};
    std::uint64_t steps_{0};
    std::uint64_t at_this_moment_{0};  // steps
};

}  // namespace

RunReport run(const Scenario& scenario, std::uint64_t seed, std::ostream* trace,
              const RunProgress& progress, unsigned threads) {
    return run(scenario, seed, RunOptions{trace, progress, threads});
}

RunReport run(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
    if (!scenario.swarm.draws_everything) return Run{scenario, seed, options}.report();
    const auto drawn = drawn_scenario(scenario, seed);
    if (drawn) return Run{drawn->scenario, seed, options}.report();
    RunReport invalid;
    invalid.seed = seed;
    invalid.verdict = Class::crash;
    invalid.check = CheckName{"workload"}.text();
    invalid.message = drawn.error().message;
    return invalid;
}

}  // namespace drover::sim
