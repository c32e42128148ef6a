#include "sim/tools/explore/explore.hpp"

#include "engine/base/ensure.hpp"
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/world/kernel/current_run.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t case_steps_max = 4;

thread_local const ExploredCase* running_case = nullptr;

}  // namespace

const ExploredCase* current_case() { return running_case; }

CaseRunner::CaseRunner(Scenario scenario, std::uint64_t seed)
    : scenario_{std::move(scenario)}, seed_{seed} {
    // Events refer to their steps, so the steps must not move.
    scenario_.timeline.reserve(scenario_.timeline.size() + case_steps_max);
}

RunReport CaseRunner::run_case(const ExploredCase& explored) {
    ENSURE(explored.steps.size() <= case_steps_max);
    if (scenario_.releases().empty()) {
        if (!paused_ || explored.state->at < paused_at_) paused_.emplace(scenario_, seed_);
        paused_at_ = explored.state->at;
        paused_->advance_to(paused_at_);
    }
    std::vector<Step>& timeline = scenario_.timeline;
    for (const TimedStep& added : explored.steps) {
        Step& step = timeline.emplace_back(read_own_step(added.text, scenario_));
        step.id = "step" + std::to_string(timeline.size());
        step.at = added.at;
        step.is_optional = true;
    }
    running_case = &explored;
    RunReport report = paused_ ? paused_->finish_copy() : run(scenario_, seed_, nullptr);
    running_case = nullptr;
    timeline.resize(timeline.size() - explored.steps.size());
    return report;
}

ExploreResults explore(const Scenario& scenario, std::uint64_t seed, const CaseList& cases,
                       const SweepOptions& options, const Progress& progress) {
    std::vector<std::optional<CaseRunner>> runners(options.threads);
    const auto try_case = [&](std::uint64_t index, unsigned thread) {
        current_run = {&scenario, seed};
        if (!runners[thread]) runners[thread].emplace(scenario, seed);
        const RunReport report = runners[thread]->run_case(cases.at(index));
        return report.verdict == Class::pass ? std::nullopt : std::optional{report};
    };
    const auto [tried, failures] = try_cases(scenario, cases.size(), options, progress, try_case);
    ExploreResults results{tried, {}};
    for (const auto& [index, report] : failures)
        results.failures.emplace_back(cases.at(index), report);
    return results;
}

}  // namespace drover::sim
