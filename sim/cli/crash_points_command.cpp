// Implements `sim crash-points`.
#include <iostream>

#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/crash_points/crash_points.hpp"
#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {
namespace {

std::vector<CrashCase> evenly_spread(const std::vector<CrashCase>& all, std::uint64_t most) {
    if (most == 0 || most >= all.size()) return all;
    std::vector<CrashCase> chosen;
    for (std::uint64_t i = 0; i < most; ++i) chosen.push_back(all[i * all.size() / most]);
    return chosen;
}

std::string step_line(const CrashCase& crash) { return "{at: 0, do: " + crash.step() + "}"; }

void print_crash_text(const CrashSurvey& survey, const CrashResults& results) {
    for (const auto& [crash, report] : results.failures) {
        std::cout << "a crash of " << crash.target << " at " << seconds(crash.at)
                  << " fails the check " << report.check << "\n  "
                  << escaped_for_terminal(report.message, Lines::keep)
                  << "\n  replay: add the step " << step_line(crash) << "\n";
    }
    std::cout << survey.points << " crash points with " << survey.cases.size()
              << " outcomes on the disk\n"
              << results.tried - results.failures.size() << " of " << results.tried
              << " survived\n";
}

void print_crash_json(const CrashSurvey& survey, const CrashResults& results) {
    using Object = schema::JsonValue::Object;
    schema::JsonValue::Array failures;
    if (survey.baseline.verdict != Class::pass)
        failures.emplace_back(
            Object{{"check", survey.baseline.check}, {"message", survey.baseline.message}});
    for (const auto& [crash, report] : results.failures)
        failures.emplace_back(Object{{"step", step_line(crash)},
                                     {"at_ns", crash.at.count()},
                                     {"check", report.check},
                                     {"message", report.message}});
    std::cout << schema::print_json(Object{{"points", survey.points},
                                           {"cases", std::uint64_t{survey.cases.size()}},
                                           {"tried", results.tried},
                                           {"survived", results.tried - results.failures.size()},
                                           {"failures", failures}},
                                    true);
}

}  // namespace

int crash_points_command(const Arguments& arguments) {
    const auto one = read_one_run(arguments);
    if (!one) return exit_usage;
    const Scenario& scenario = one->file.scenario;
    const CrashSurvey survey = survey_crash_points(scenario, one->seed);
    if (survey.baseline.verdict != Class::pass) {
        std::cerr << "sim: the run fails even without a crash\n";
        arguments.json ? print_crash_json(survey, {}) : print_failure(scenario, survey.baseline);
        return exit_code(survey.baseline.verdict);
    }
    const CrashResults results =
        try_crashes(scenario, one->seed, evenly_spread(survey.cases, arguments.most),
                    {.threads = arguments.threads, .keep_going = arguments.keep_going},
                    progress_reporter(scenario.name));
    (arguments.json ? print_crash_json : print_crash_text)(survey, results);
    if (results.failures.empty()) return 0;
    const auto& [crash, report] = results.failures.front();
    if (!arguments.output.empty()) {
        Document replay = Document::parse(one->file.text);
        replay.erase("seeds");
        replay.at("seed").value = std::to_string(one->seed);
        replay.at("timeline", Document::Kind::list)
            .children.push_back(Document::parse(step_line(crash)));
        if (!write_output(arguments, text_for_file(replay, scenario.file, arguments.output)))
            return exit_usage;
    }
    return exit_code(report.verdict);
}

}  // namespace drover::sim
