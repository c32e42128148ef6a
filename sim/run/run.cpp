#include "sim/run/run.hpp"

#include <algorithm>
#include <chrono>
#include <list>

#include "sim/run/cluster_run.hpp"
#include "sim/run/convergence.hpp"
#include "sim/run/probe_counts.hpp"
#include "sim/run/quiescence.hpp"
#include "sim/run/regions/federated_worlds.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// The world must stay converged this long: one lucky moment is not rest.
constexpr Duration rest = std::chrono::seconds{1};
// Then it must be idle for so long, in which agents say that they live; and so often it may try,
// since rollouts and delays that had begun come to their end.
constexpr Duration idle_time = std::chrono::seconds{10};
constexpr int idle_attempts = 9;

// Nothing that ends by itself has so many events at one moment.
constexpr std::uint64_t moment_events_max = 1'000'000;

using WallClock = std::chrono::steady_clock;

// Probes are counted by thread, so a run that names one computes everything on its own thread.
unsigned background_threads(const Scenario& scenario, const RunOptions& options) {
    const bool counts_probes =
        std::ranges::any_of(scenario.checks.sometimes, names_probe, &Assertion::conclusion);
    return counts_probes ? 0 : options.threads - 1;
}

}  // namespace

class Run {
public:
    Run(const Scenario& scenario, std::uint64_t seed, const RunOptions& options)
        : scenario_{scenario},
          options_{options},
          seed_{seed},
          began_{WallClock::now()},
          background_{std::make_shared<Background>(background_threads(scenario, options))} {
        reset_probes_of_thread();
        if (scenario.regions) {
            add_regions(*scenario.regions);
            return;
        }
        clusters_.emplace_back(scenario, seed, Trace{options.trace}, *background_,
                               options.add_parts);
    }

    RunReport report() {
        start();
        return finish();
    }

    void start() {
        if (options_.at_start) options_.at_start(first());
        for (ClusterRun& cluster : clusters_) {
            cluster.world.boot();
            cluster.world.start_parts();
        }
    }

    void run_events(Instant end) {
        for (ClusterRun& cluster : clusters_) cluster.look();
        while (ClusterRun* const next = next_due(end)) {
            next->poll();
            if (next->world.next_event_at() != next->world.now()) at_this_moment_ = 0;
            next->advance();
            check_budget(next->world);
        }
    }

    [[nodiscard]] RunReport finish_copy() const {
        ENSURE(!federation_);
        Run copy{*this};
        copy.restart_wall_budget();
        copy.first().part<Faults>().take_new_steps(copy.first());
        return copy.finish();
    }

    void restart_wall_budget() { began_ = WallClock::now(); }

private:
    RunReport finish() {
        live_until(Instant{scenario_.phases.chaos});
        live_later_rounds();
        if (goes_on()) heal();
        if (goes_on() && !scenario_.swarm.unlimited) converge(scenario_.phases.converge);
        if (goes_on() && !scenario_.swarm.unlimited) stay_idle();
        if (goes_on() && !scenario_.swarm.unlimited) await_final_conditions();
        for (ClusterRun& cluster : clusters_) {
            if (goes_on()) cluster.finish();
        }
        if (goes_on() && federation_) federation_->finish();
        if (options_.at_end) options_.at_end(first());
        return make_report();
    }

    void add_regions(const RegionsScenario& all) {
        federation_ = std::make_shared<FederatedWorlds>(all, seed_);
        std::vector<World*> worlds;
        for (const RegionSpec& region : all.regions) {
            const auto add_parts = [&](Parts& parts) {
                federation_->add_parts(worlds.size(), parts);
                if ((worlds.empty() || options_.observes_all_regions) && options_.add_parts)
                    options_.add_parts(parts);
            };
            clusters_.emplace_back(region.scenario, Prng{seed_}.stream(region.name).next(),
                                   Trace{options_.trace, region.name}, *background_, add_parts);
            worlds.push_back(&clusters_.back().world);
        }
        federation_->start(worlds);
    }

    [[nodiscard]] World& first() { return clusters_.front().world; }
    [[nodiscard]] Instant next_look() { return first().now() + clusters_.front().look_interval; }

    [[nodiscard]] bool goes_on() const {
        const auto has_failed = [](const auto& one) { return one.world.failure().has_value(); };
        return !is_cut_short_ && !is_over_budget_ &&
               (options_.outlasts_failures || std::ranges::none_of(clusters_, has_failed));
    }

    // Returns the cluster with the earliest event, or null if none is due by then.
    ClusterRun* next_due(Instant end) {
        ClusterRun* next = nullptr;
        for (ClusterRun& cluster : clusters_) {
            if (!cluster.world.has_future() || cluster.world.next_event_at() > end) continue;
            end = cluster.world.next_event_at();
            next = &cluster;
        }
        return goes_on() ? next : nullptr;
    }

    // Lets the world live until then, a failure, or the end of the budget.
    void live_until(Instant end) {
        if (options_.until) end = std::min(end, Instant{*options_.until});
        run_events(end);
        // A quiet world has no events; its time passes all the same.
        for (ClusterRun& cluster : clusters_) cluster.world.at(end, [](World&) {});
        while (ClusterRun* const next = next_due(end)) next->advance();
        for (ClusterRun& cluster : clusters_) cluster.assertions.check_deadlines(cluster.world);
        is_cut_short_ = options_.until == end.time_since_epoch();
    }

    void exceed_budget(World& world, CheckName budget, std::string message) {
        is_over_budget_ = true;
        world.fail(budget, std::move(message));
    }

    void check_budget(World& world) {
        if ((++steps_ & 0xfff) == 0) {
            if (WallClock::now() - began_ > scenario_.budget.wall)
                exceed_budget(world, "wall", "the budget of wall time is used up");
            if (options_.progress)
                options_.progress(world.now().time_since_epoch(), first().trace.count());
        }
        if (world.trace.count() > scenario_.budget.events) {
            exceed_budget(world, "events", "the budget of events is used up");
        }
        if (++at_this_moment_ > moment_events_max)
            exceed_budget(world, "events",
                          "simulated time does not advance: events keep causing more events");
        if (world.now().time_since_epoch() > scenario_.budget.sim) {
            exceed_budget(world, "sim", "the budget of simulated time is used up");
        }
    }

    // A rest heals nothing: the faults of the round before it must end by themselves.
    void live_later_rounds() {
        World& world = first();
        std::uint32_t number = 1;
        for (const Phases::Round& round : scenario_.phases.later_rounds) {
            world.part<Workload>().rest(true);
            converge(round.converge);
            if (!goes_on()) return;
            world.part<Workload>().rest(false);
            world.trace.event(world.now(), "round", 0, ++number);
            world.part<Faults>().begin_round(world, number);
            live_until(world.now() + round.chaos);
        }
    }

    void heal() {
        healed_at_ = first().now();
        for (ClusterRun& cluster : clusters_) cluster.heal();
        if (federation_) federation_->heal();
    }

    // Returns the first world that is not at rest, with the reason, which is otherwise empty.
    std::pair<World*, std::string> unrest(std::vector<Convergence>& convergences, bool in_full) {
        std::string between_regions = federation_ ? federation_->missing() : "";
        auto convergence = convergences.begin();
        for (ClusterRun& cluster : clusters_) {
            std::string reason = convergence++->missing(cluster.world, in_full);
            if (reason.empty() && (healed_at_ || in_full))
                reason = cluster.assertions.outstanding(cluster.world, in_full);
            if (!reason.empty()) return {&cluster.world, std::move(reason)};
        }
        return {&first(), std::move(between_regions)};
    }

    void converge(Duration limit) {
        const Instant end = first().now() + limit;
        std::vector<Convergence> convergences;
        for (const ClusterRun& cluster : clusters_) convergences.emplace_back(cluster.world);
        std::optional<Instant> since;
        while (goes_on() && first().now() < end) {
            live_until(next_look());
            // On a slow cluster, the registers' clients can keep an evaluation pending for ever.
            if (!healed_at_ && end - first().now() < limit / 4)
                first().part<Workload>().pause_clients();
            if (!unrest(convergences, false).second.empty()) {
                since.reset();
                continue;
            }
            if (!since) since = first().now();
            if (first().now() - *since < rest) continue;
            for (auto one = convergences.begin(); ClusterRun& cluster : clusters_)
                one++->conclude(cluster.world);
            return;
        }
        if (!goes_on()) return;
        const auto [world, reason] = unrest(convergences, true);
        world->fail("converge", "the healed cluster did not converge: " +
                                    (reason.empty() ? "time ran out" : reason));
    }

    void stay_idle() {
        std::string work;
        const Instant end = *healed_at_ + scenario_.phases.converge;
        first().judge("idle");
        for (int attempt = 0; attempt < idle_attempts && goes_on();) {
            std::vector<IdleCheck> checks;
            for (const ClusterRun& cluster : clusters_) checks.emplace_back(cluster.world);
            live_until(first().now() + idle_time);
            work.clear();
            for (auto since = checks.begin(); ClusterRun& cluster : clusters_) {
                if (work.empty()) work = since++->work_done(cluster.world);
            }
            if (work.empty()) return;
            // Tasks may still take their turns in a rolling restart, until the phase's time is up.
            if (!checks.front().have_tasks_changed(first()) || first().now() > end) ++attempt;
        }
        if (goes_on()) first().fail("idle", "the idle cluster wrote these log entries: " + work);
    }

    // A condition under `eventually` may come and go, as with tasks that exit by chance.
    void await_final_conditions() {
        const Instant end = *healed_at_ + scenario_.phases.converge;
        for (ClusterRun& one : clusters_) {
            while (goes_on() && first().now() < end && one.assertions.false_now(one.facts))
                live_until(next_look());
            if (goes_on()) one.assertions.check_end(one.world, one.facts);
        }
    }

    RunReport make_report() {
        RunReport report;
        report.seed = seed_;
        for (ClusterRun& cluster : clusters_) cluster.add_to(report);
        const Expectation& expect = scenario_.expect;
        report.as_expected = report.verdict == expect.verdict &&
                             (expect.check.empty() || expect.check == report.check);
        report.wall = WallClock::now() - began_;
        return report;
    }

    const Scenario& scenario_;
    const RunOptions& options_;
    std::uint64_t seed_;
    WallClock::time_point began_;
    std::shared_ptr<Background> background_;
    std::shared_ptr<FederatedWorlds> federation_;  // null for a single cluster
    std::list<ClusterRun> clusters_;
    std::optional<Instant> healed_at_;
    bool is_cut_short_{}, is_over_budget_{};
    std::uint64_t steps_{0};
    std::uint64_t at_this_moment_{0};  // steps
};

struct PausedRun::State {
    State(const Scenario& scenario, std::uint64_t seed) : run{scenario, seed, options} {}

    RunOptions options;
    Run run;
};

PausedRun::PausedRun(const Scenario& scenario, std::uint64_t seed)
    : state_{std::make_unique<State>(scenario, seed)} {
    state_->run.start();
}

PausedRun::~PausedRun() = default;

void PausedRun::advance_to(Duration time) {
    state_->run.restart_wall_budget();
    state_->run.run_events(Instant{time});
}

RunReport PausedRun::finish_copy() const { return state_->run.finish_copy(); }

RunReport run(const Scenario& scenario, std::uint64_t seed, std::ostream* trace,
              const RunProgress& progress, unsigned threads) {
    return run(scenario, seed, RunOptions{trace, progress, threads});
}

RunReport run(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
    if (scenario.swarm.draw.empty()) return Run{scenario, seed, options}.report();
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
