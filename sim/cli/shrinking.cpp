#include "sim/cli/shrinking.hpp"

#include <iostream>
#include <sstream>

#include "engine/base/text.hpp"
#include "sim/cli/child_process.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {

Outcome outcome_of_death(const Error& error) {
    if (error.code == Errc::timed_out) return {Class::budget, "wall", "the run does not end"};
    return {Class::crash, "", error.message};
}

std::string outcome_text(const RunReport& report) {
    return std::string{word_of(class_words, report.verdict)} + "\n" + report.check + "\n" +
           report.message;
}

Outcome parse_outcome(const std::string& text) {
    std::istringstream lines{text};
    std::string verdict;
    Outcome outcome;
    std::getline(lines, verdict);
    std::getline(lines, outcome.check);
    std::getline(lines, outcome.message, '\0');
    outcome.verdict = *find_word(class_words, verdict);
    return outcome;
}

Outcome isolated_run(const Scenario& scenario, std::uint64_t seed, Duration limit) {
    const auto printed =
        in_child_process(limit, [&] { return outcome_text(run(scenario, seed, nullptr)); });
    return printed ? parse_outcome(*printed) : outcome_of_death(printed.error());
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

Shrunk shrink_isolated(const OneRun& one, const Outcome& outcome, Duration run_limit,
                       const std::function<bool()>& has_time) {
    const Scenario& scenario = one.file.scenario;
    Pace pace;
    ShrinkOptions options{scenario.file,
                          [&](const Scenario& candidate, std::uint64_t seed) {
                              return isolated_run(candidate, seed, run_limit);
                          },
                          [&](const Shrunk& best) {
                              if (pace.is_due())
                                  std::cerr << scenario.name << ": " << size_text(best.scenario)
                                            << " after " << best.runs << " runs\n";
                              return has_time();
                          }};
    if (scenario.swarm.enabled || scenario.regions) {
        const auto plain =
            in_child_process(run_limit, [&] { return expand(one.file, one.seed).yaml(); });
        if (plain) options.expanded = Document::parse(*plain);
    }
    return shrink({Document::parse(one.file.text), one.seed, outcome}, options);
}

}  // namespace drover::sim
