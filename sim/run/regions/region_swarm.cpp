#include "sim/run/regions/region_swarm.hpp"

#include <array>

#include "sim/scenario/reader/regions_reader.hpp"

namespace drover::sim {
namespace {

class RegionSwarm {
public:
    RegionSwarm(const RegionsScenario& scenario, Prng prng) : scenario_{scenario}, prng_{prng} {}

    std::vector<RegionStep> draw() {
        using namespace std::chrono_literals;
        // Each seed has its own mix, so that some rollouts finish and some are always overtaken.
        every(prng_.chance(1, 2) ? 10s : 40s, &RegionSwarm::draw_cut);
        every(1500ms, &RegionSwarm::draw_object);
        every(2s, &RegionSwarm::draw_token);
        if (!scenario_.jobs.empty()) every(prng_.chance(1, 2) ? 4s : 15s, &RegionSwarm::draw_job);
        if (prng_.chance(1, 2)) every(20s, &RegionSwarm::draw_move);
        return std::move(steps_);
    }

private:
    void every(Duration gap_max, void (RegionSwarm::*fill)(RegionStep&)) {
        const Duration chaos = scenario_.regions.front().scenario.phases.chaos;
        for (Duration at{}; (at += prng_.between(Duration{}, gap_max)) < chaos;) {
            RegionStep step{.at = at, .in = prng_.below(scenario_.regions.size())};
            if (prng_.chance(1, 3)) step.region = any_region();
            (this->*fill)(step);
            step.text = region_step_text(step, scenario_);
            steps_.push_back(std::move(step));
        }
    }

    const std::string& any_region() {
        return scenario_.regions[prng_.below(scenario_.regions.size())].scenario.cluster.region;
    }

    void draw_cut(RegionStep& step) {
        step.verb = RegionVerb::cut;
        step.lasting = prng_.between(Duration{}, Duration{std::chrono::seconds{25}});
        step.one_way = prng_.chance(1, 4);
        if (prng_.chance(1, 2)) step.to = prng_.below(scenario_.regions.size());
        const std::uint32_t servers = scenario_.regions[step.in].scenario.cluster.servers;
        if (prng_.chance(1, 3)) step.server = static_cast<std::uint32_t>(prng_.below(servers));
    }

    void draw_object(RegionStep& step) {
        using enum RegionVerb;
        constexpr std::array verbs{read,
                                   watch,
                                   put_policy,
                                   put_policy,
                                   delete_policy,
                                   put_role,
                                   put_auth_method,
                                   put_pool,
                                   delete_pool,
                                   put_binding_rule,
                                   delete_auth_method,
                                   put_namespace,
                                   delete_namespace};
        step.verb = verbs[prng_.below(verbs.size())];
        step.name = "shared-" + std::to_string(prng_.below(3));
    }

    void draw_token(RegionStep& step) {
        const bool deletes = tokens_ != 0 && prng_.chance(2, 5);
        step.verb = deletes ? RegionVerb::delete_token : RegionVerb::create_token;
        step.name = "drawn-" + std::to_string(deletes ? prng_.below(tokens_) : tokens_++);
        step.global = prng_.chance(4, 5);
    }

    void draw_job(RegionStep& step) {
        using enum RegionVerb;
        constexpr std::array verbs{run_job,  run_job,  run_job,    run_job, run_job,
                                   plan_job, stop_job, revert_job, unblock};
        step.verb = verbs[prng_.below(verbs.size())];
        step.name = scenario_.jobs[prng_.below(scenario_.jobs.size())].load.id;
        step.number = prng_.below(3) + (step.verb == revert_job ? 0 : 1);
        step.broken = prng_.chance(1, 5);
        step.global = prng_.chance(2, 3);
        step.purge = prng_.chance(1, 3);
    }

    void draw_move(RegionStep& step) {
        step.verb = RegionVerb::set_authority;
        step.name = any_region();
        step.force = may_force_ && prng_.chance(1, 2);
    }

    const RegionsScenario& scenario_;
    Prng prng_;
    bool may_force_ = prng_.chance(1, 2);
    std::uint64_t tokens_{};
    std::vector<RegionStep> steps_;
};

}  // namespace

std::vector<RegionStep> draw_region_steps(const RegionsScenario& scenario, Prng prng) {
    return RegionSwarm{scenario, prng}.draw();
}

}  // namespace drover::sim
