// Implements `sim shrink`.
#include <iostream>
#include <sstream>

#include "engine/base/text.hpp"
#include "sim/cli/child_process.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/shrink/expand.hpp"
#include "sim/tools/shrink/shrink.hpp"

namespace drover::sim {
namespace {

Outcome isolated_run(const Scenario& scenario, std::uint64_t seed, Duration limit) {
    const auto printed = in_child_process(limit, [&] {
        const RunReport report = run(scenario, seed, nullptr);
        return std::string{word_of(class_words, report.verdict)} + "\n" + report.check + "\n" +
               report.message;
    });
    if (!printed && printed.error().code == Errc::timed_out)
        return {Class::budget, "wall", "the run does not end"};
    if (!printed) return {Class::crash, "", printed.error().message};
    std::istringstream lines{*printed};
    std::string verdict;
    Outcome outcome;
    std::getline(lines, verdict);
    std::getline(lines, outcome.check);
    std::getline(lines, outcome.message, '\0');
    outcome.verdict = *find_word(class_words, verdict);
    return outcome;
}

std::string size_text(const Document& scenario) {
    // The faults of a remaining family are not among the steps.
    const std::size_t families = scenario.count_items("families");
    return "steps=" + std::to_string(scenario.count_items("timeline")) +
           " loads=" + std::to_string(scenario.count_items("load") + scenario.count_items("jobs")) +
           (families > 0 ? " families=" + std::to_string(families) : "");
}

std::string failure_comment(const Outcome& outcome) {
    std::string comment =
        "# This scenario fails: " + std::string{word_of(class_words, outcome.verdict)} +
        (outcome.check.empty() ? "" : " (" + outcome.check + ")") + "\n";
    std::istringstream lines{outcome.message};
    for (std::string line; std::getline(lines, line);)
        comment += "# " + escaped_for_terminal(line) + "\n";
    return comment;
}

}  // namespace

int shrink_command(const Arguments& arguments) {
    const auto limit = sim::parse_duration(arguments.limit.empty() ? "4m" : arguments.limit);
    if (!limit) std::cerr << "sim: --limit: " << limit.error().message << "\n";
    const auto one = limit ? read_one_run(arguments, RegionsSeen::all) : std::nullopt;
    if (!one) return exit_usage;
    const Scenario& scenario = one->file.scenario;
    const auto elapsed = [began = std::chrono::steady_clock::now()] {
        return std::chrono::steady_clock::now() - began;
    };
    const Outcome outcome = isolated_run(scenario, one->seed, scenario.budget.wall);
    if (outcome.verdict == Class::pass) {
        std::cerr
            << "sim: seed " << one->seed << " of " << scenario.file
            << " passes, so there is nothing to shrink; find a failing seed with sim run --seeds\n";
        return exit_usage;
    }
    const Duration run_limit = 10 * elapsed() + std::chrono::seconds{10};
    Pace pace;
    ShrinkOptions options{scenario.file,
                          [&](const Scenario& candidate, std::uint64_t seed) {
                              return isolated_run(candidate, seed, run_limit);
                          },
                          [&](const Shrunk& best) {
                              if (pace.is_due())
                                  std::cerr << scenario.name << ": " << size_text(best.scenario)
                                            << " after " << best.runs << " runs\n";
                              return elapsed() < *limit;
                          }};
    if (scenario.swarm.enabled || scenario.regions) {
        const auto plain =
            in_child_process(run_limit, [&] { return expand(one->file, one->seed).yaml(); });
        if (plain) options.expanded = Document::parse(*plain);
    }
    const Shrunk best = shrink({Document::parse(one->file.text), one->seed, outcome}, options);
    if (!write_output(arguments, failure_comment(best.outcome) +
                                     text_for_file(best.scenario, scenario.file, arguments.output)))
        return exit_usage;
    if (elapsed() >= *limit)
        std::cerr << "sim: --limit has ended the search; shrink the result again to continue\n";
    (arguments.output.empty() ? std::cerr : std::cout)
        << "shrunk " << scenario.name << " seed=" << best.seed << " " << size_text(best.scenario)
        << " runs=" << best.runs << " wall=" << seconds(elapsed()) << "\n";
    return 0;
}

}  // namespace drover::sim
