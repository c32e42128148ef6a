#include "sim/cli/hunt_report.hpp"

#include <iostream>

#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/remedies.hpp"
#include "sim/cli/shared.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/coverage/check_coverage.hpp"

namespace drover::sim {
namespace {

std::vector<std::string> unreached_probes(const Corpus& corpus) {
    std::vector<std::string> names;
    for (const Probe& probe : all_probes()) {
        if (!corpus.has(feature_of_probe(probe))) names.emplace_back(probe.name);
    }
    return names;
}

std::string totals_text(const HuntReport& report, const Corpus& corpus) {
    return "runs=" + std::to_string(report.runs) +
           " failures=" + std::to_string(report.failures.size()) +
           " corpus=" + std::to_string(corpus.entries().size()) +
           " probes=" + std::to_string(all_probes().size() - unreached_probes(corpus).size()) +
           "/" + std::to_string(all_probes().size()) +
           " features=" + std::to_string(corpus.features()) +
           " new=" + std::to_string(report.new_features) + " cpu=" + seconds(report.cpu) +
           " wall=" + seconds(report.wall);
}

std::vector<std::string> gaps_of(const HuntReport& report) {
    std::vector<std::string> gaps = report.gaps;
    if (report.runs == 0) gaps.emplace_back("no run came to a verdict; raise --for or --cpu");
    if (report.cut_off > 0)
        gaps.push_back(views::counted(static_cast<std::int64_t>(report.cut_off), "run") +
                       " took too long, and ended before the final checks");
    return gaps;
}

}  // namespace

Class HuntReport::verdict() const {
    if (!failures.empty()) return failures.front().outcome.verdict;
    return runs == 0 ? Class::vacuous : Class::pass;
}

void print_hunt_progress(const HuntReport& report, const Corpus& corpus) {
    std::cerr << "hunt: " << totals_text(report, corpus) << "\n";
}

void print_hunt_failure(const HuntFailure& failure) {
    const Outcome& outcome = failure.outcome;
    std::cout << "\n"
              << escaped_for_terminal(failure.source) << ": "
              << word_of(class_words, outcome.verdict)
              << (outcome.check.empty() ? "" : " (" + outcome.check + ")") << " in run "
              << failure.run << ", after " << seconds(failure.cpu) << " of CPU time\n  "
              << escaped_for_terminal(outcome.message, Lines::keep) << "\nreplay: sim run "
              << escaped_for_terminal(views::shell_word(failure.file)) << std::endl;
}

void print_hunt_text(const HuntReport& report, const Corpus& corpus, bool verbose) {
    if (!report.failures.empty()) std::cout << "\n";
    for (const HuntFailure& failure : report.failures) {
        std::cout << "wrote " << escaped_for_terminal(failure.file) << " " << failure.size
                  << " seen=" << failure.times << "\n";
    }
    std::cout << omissions_as_text(report.checks);
    for (const std::string& gap : gaps_of(report))
        std::cout << "not judged: " << escaped_for_terminal(gap) << "\n";
    if (verbose) {
        for (const std::string& name : unreached_probes(corpus))
            std::cout << "never reached: " << name << "\n";
    }
    const Class verdict = report.verdict();
    std::cout << (verdict == Class::pass ? "" : "FAIL ") << word_of(class_words, verdict)
              << " hunt seed=" << report.seed << " " << totals_text(report, corpus) << std::endl;
}

void print_hunt_json(const HuntReport& report, const Corpus& corpus) {
    using Object = schema::JsonValue::Object;
    using Array = schema::JsonValue::Array;
    Array failures;
    for (const HuntFailure& one : report.failures) {
        failures.emplace_back(
            Object{{"verdict", std::string{word_of(class_words, one.outcome.verdict)}},
                   {"check", one.outcome.check},
                   {"message", one.outcome.message},
                   {"source", one.source},
                   {"file", one.file},
                   {"run", one.run},
                   {"cpu_ns", one.cpu.count()},
                   {"seen", one.times},
                   {"replay", "sim run " + views::shell_word(one.file)}});
    }
    const auto texts = [](const std::vector<std::string>& list) {
        return Array(list.begin(), list.end());
    };
    const auto count = [](std::size_t number) { return static_cast<std::uint64_t>(number); };
    std::cout << schema::print_json(
        Object{{"verdict", std::string{word_of(class_words, report.verdict())}},
               {"seed", report.seed},
               {"runs", report.runs},
               {"mutations", report.mutations},
               {"replays", report.replays},
               {"cut_off", report.cut_off},
               {"invalid", report.invalid},
               {"corpus", count(corpus.entries().size())},
               {"resumed", count(report.resumed)},
               {"features", count(corpus.features())},
               {"new_features", count(report.new_features)},
               {"probes", count(all_probes().size())},
               {"probes_never_reached", texts(unreached_probes(corpus))},
               {"cpu_ns", report.cpu.count()},
               {"wall_ns", report.wall.count()},
               {"not_judged", omissions_as_json(report.checks)},
               {"gaps", texts(gaps_of(report))},
               {"failures", std::move(failures)}},
        true);
}

}  // namespace drover::sim
