#include "sim/cli/run_json.hpp"

#include <iostream>

#include "sim/cli/shared.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/coverage/check_coverage.hpp"

namespace drover::sim {
namespace {

using JsonObject = schema::JsonValue::Object;

JsonObject failure_json(const Scenario& scenario, const RunReport& run) {
    return {{"seed", run.seed},
            {"verdict", std::string{word_of(class_words, run.verdict)}},
            {"check", run.check},
            {"message", run.message},
            {"at_ns", run.failed_at.count()},
            {"hash", hex(run.hash)},
            {"replay", "sim run " + scenario.file + " --seed " + std::to_string(run.seed)}};
}

}  // namespace

schema::JsonValue sweep_json(const Scenario& scenario, const SweepReport& report) {
    schema::JsonValue::Array failures;
    if (report.failure) failures.emplace_back(failure_json(scenario, *report.failure));
    for (const RunReport& run : report.later_failures)
        failures.emplace_back(failure_json(scenario, run));
    JsonObject marks;
    for (const auto& [name, count] : report.marks.all()) marks.emplace_back(name, count);
    return JsonObject{{"name", scenario.name},
                      {"file", scenario.file},
                      {"seeds", seed_text(report.seeds)},
                      {"runs", report.runs},
                      {"hash", hex(report.hash)},
                      {"events", report.events},
                      {"simulated_ns", report.simulated.count()},
                      {"wall_ns", report.wall.count()},
                      {"failures", std::move(failures)},
                      {"marks", std::move(marks)},
                      {"not_judged", omissions_as_json(report.coverage.checks)}};
}

void print_run_json(Class verdict, schema::JsonValue::Array sweeps) {
    const JsonObject document{{"verdict", std::string{word_of(class_words, verdict)}},
                              {"exit_code", exit_code(verdict)},
                              {"scenarios", std::move(sweeps)}};
    std::cout << schema::print_json(document, true) << std::flush;
}

}  // namespace drover::sim
