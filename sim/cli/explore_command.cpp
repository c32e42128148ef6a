// Implements `sim explore`.
#include <csignal>
#include <iostream>
#include <mutex>

#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/json_value.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/explore/explore.hpp"
#include "sim/tools/shrink/expand.hpp"
#include "sim/world/kernel/current_run.hpp"

namespace drover::sim {
namespace {

std::string wait_text(const WaitingState& state) {
    return escaped_for_terminal("job " + state.job->id() + " at " + seconds(state.at) + " (" +
                                joined(state.kinds, ", ") + "): " + state.description);
}

schema::JsonValue wait_json(const WaitingState& state) {
    schema::JsonValue::Array kinds;
    for (const std::string_view kind : state.kinds) kinds.emplace_back(std::string{kind});
    return schema::JsonValue::Object{{"job", state.job->id()},
                                     {"at_ns", state.at.count()},
                                     {"waits", kinds},
                                     {"allocations", state.description}};
}

struct ExplorationReport {
    const Arguments& arguments;
    const Document& base;
    const std::vector<WaitingState>& states;
    std::uint64_t possible{};

    // Returns the exit code.
    [[nodiscard]] int print(const ExploreResults& results) const {
        arguments.json ? print_as_json(results) : print_as_text(results);
        if (results.failures.empty()) return 0;
        const auto& [explored, report] = results.failures.front();
        if (!arguments.output.empty() && !write_output(arguments, scenario_of(explored)))
            return exit_usage;
        return exit_code(report.verdict);
    }

    [[nodiscard]] std::string scenario_of(const ExploredCase& explored) const {
        return text_for_file(with_case(base, explored), arguments.files.front(), arguments.output);
    }

    void print_as_text(const ExploreResults& results) const {
        for (const auto& [explored, report] : results.failures) {
            std::cout << "\n" << word_of(class_words, report.verdict);
            if (!report.check.empty())
                std::cout << " (" << report.check << ") at " << seconds(report.failed_at);
            std::cout << "\n  " << escaped_for_terminal(report.message, Lines::keep) << "\n";
            if (explored.state != nullptr)
                std::cout << "from " << wait_text(*explored.state) << "\n";
            for (const TimedStep& step : explored.steps)
                std::cout << "  - " << step_yaml(step) << "\n";
        }
        if (!results.failures.empty() && arguments.output.empty()) {
            std::cout << "\nreplay: sim run with this scenario, which -o FILE writes\n---\n"
                      << scenario_of(results.failures.front().first) << "...\n";
        } else if (!results.failures.empty()) {
            std::cout << "\nreplay: sim run " << arguments.output << "\n";
        }
        if (results.tried > 0) std::cout << held(results) << " of " << results.tried << " held\n";
    }

    void print_as_json(const ExploreResults& results) const {
        using Object = schema::JsonValue::Object;
        schema::JsonValue::Array waits, failures;
        for (const WaitingState& state : states) waits.push_back(wait_json(state));
        for (const auto& [explored, report] : results.failures) {
            schema::JsonValue::Array steps;
            for (const TimedStep& step : explored.steps) steps.emplace_back(step_yaml(step));
            failures.emplace_back(
                Object{{"verdict", std::string{word_of(class_words, report.verdict)}},
                       {"check", report.check},
                       {"message", report.message},
                       {"at_ns", report.failed_at.count()},
                       {"hash", hex(report.hash)},
                       {"steps", steps},
                       {"scenario", scenario_of(explored)}});
        }
        std::cout << schema::print_json(Object{{"states", waits},
                                               {"cases", possible},
                                               {"tried", results.tried},
                                               {"held", held(results)},
                                               {"failures", failures}},
                                        true);
    }

    static std::uint64_t held(const ExploreResults& results) {
        return results.tried == 0 ? 0 : results.tried - results.failures.size();
    }
};

const ExplorationReport* report_of_crash = nullptr;

// The file alone would not replay the crash, so the report needs the case.
extern "C" void report_explored_crash(int) {
    static std::mutex first_crash;
    first_crash.lock();
    RunReport crash;
    crash.verdict = Class::crash;
    crash.message = "the engine crashed";
    const ExploredCase explored = current_case() != nullptr ? *current_case() : ExploredCase{};
    const int code = report_of_crash->print({0, {{explored, crash}}});
    std::cout.flush();
    std::_Exit(code);
}

void print_exploration_plan(const WaitSurvey& survey, const CaseList& cases, bool verbose) {
    if (verbose) {
        for (const WaitingState& state : survey.states) std::cout << wait_text(state) << "\n";
    }
    std::cout << survey.states.size()
              << (survey.states.size() == 1 ? " waiting state with " : " waiting states with ")
              << cases.possible() << " cases";
    if (cases.size() < cases.possible())
        std::cout << "; trying " << cases.size() << " (--max 0 tries all)";
    std::cout << std::endl;
}

int explore_base(const Arguments& arguments, const Document& base, const Scenario& scenario) {
    const std::uint64_t seed = scenario.seed.value();
    current_run = {&scenario, seed};
    const WaitSurvey survey =
        survey_waits(scenario, seed, scenario.phases.chaos - intervention_horizon);
    const CaseList cases{survey.states, scenario, arguments.cases_max};
    const ExplorationReport report{arguments, base, survey.states, cases.possible()};
    if (survey.baseline.verdict != Class::pass) {
        std::cerr << "sim: the run fails even without a further action or fault\n";
        return report.print({0, {{ExploredCase{}, survey.baseline}}});
    }
    if (survey.states.empty()) {
        std::cerr
            << "sim: no job of " << scenario.file
            << " waits for more than an ordinary start in the first "
               "phase chaos; add a step such as drain, register-job, restart-job or partition\n";
        if (arguments.json) report.print_as_json({});
        return exit_code(Class::vacuous);
    }
    if (!arguments.json) print_exploration_plan(survey, cases, arguments.verbose);
    report_of_crash = &report;
    const auto usual_handler = std::signal(SIGABRT, report_explored_crash);
    const ExploreResults results = explore(
        scenario, seed, cases, {.threads = arguments.threads, .keep_going = arguments.keep_going},
        progress_reporter(scenario.name));
    std::signal(SIGABRT, usual_handler);
    report_of_crash = nullptr;
    return report.print(results);
}

}  // namespace

int explore_command(const Arguments& arguments) {
    const auto one = read_one_run(arguments, RegionsSeen::all);
    if (!one) return exit_usage;
    const Scenario& scenario = one->file.scenario;
    if (scenario.regions)
        return usage_error(
            "explore takes one cluster; copy the sections of one region into a file of its own");
    if (scenario.large)
        return usage_error(
            "explore repeats a run thousands of times; use a scenario without `large`");
    const Document base = exploration_base(one->file, one->seed);
    const auto extended = read_scenario(base.yaml(), scenario.file);
    if (!extended)
        return usage_error("the scenario cannot be extended: " + extended.error().message);
    return explore_base(arguments, base, *extended);
}

}  // namespace drover::sim
