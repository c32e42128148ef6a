#include "sim/tools/crash_points/crash_points.hpp"

#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/kernel/current_run.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

class PointRecorder final : public Observer {
public:
    explicit PointRecorder(CrashSurvey& survey) : survey_{&survey} {}

    void crash_point_passed(World& world, std::uint32_t machine,
                            std::size_t unsynced_writes) override {
        if (world.part<Workload>().stopped()) return;
        ++survey_->points;
        for (std::uint64_t kept = 0; kept <= unsynced_writes; ++kept)
            survey_->cases.push_back({target_text(world, {machine}),
                                      world.hardware[machine].crash_points, kept,
                                      world.now().time_since_epoch()});
    }

private:
    CrashSurvey* survey_;
};

RunReport run_with_crash(Scenario scenario, std::uint64_t seed, const CrashCase& crash) {
    // The crash may take away the target of a later step.
    for (Step& step : scenario.timeline) step.is_optional = true;
    scenario.timeline.push_back(read_own_step(crash.step(), scenario));
    return run(scenario, seed, nullptr);
}

}  // namespace

std::string CrashCase::step() const {
    return "crash-at, id: crash-point, target: " + target + ", point: " + std::to_string(point) +
           ", keep: " + std::to_string(kept_writes);
}

CrashSurvey survey_crash_points(const Scenario& scenario, std::uint64_t seed) {
    CrashSurvey survey;
    survey.baseline =
        run(scenario, seed,
            RunOptions{.add_parts = [&](Parts& parts) { parts.add(PointRecorder{survey}); }});
    return survey;
}

CrashResults try_crashes(const Scenario& scenario, std::uint64_t seed,
                         const std::vector<CrashCase>& cases, const SweepOptions& options,
                         const Progress& progress) {
    const auto try_crash = [&](std::uint64_t index, unsigned /*thread*/) {
        current_run = {&scenario, seed};
        const RunReport report = run_with_crash(scenario, seed, cases[index]);
        return report.verdict == Class::pass ? std::nullopt : std::optional{report};
    };
    const auto [tried, failures] = try_cases(scenario, cases.size(), options, progress, try_crash);
    CrashResults results{tried, {}};
    for (const auto& [index, report] : failures)
        results.failures.emplace_back(cases[index], report);
    return results;
}

}  // namespace drover::sim
