// Implements `sim shrink`.
#include <iostream>

#include "sim/cli/commands.hpp"
#include "sim/cli/shrinking.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {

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
    const Shrunk best = shrink_isolated(*one, outcome, 10 * elapsed() + std::chrono::seconds{10},
                                        [&] { return elapsed() < *limit; });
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
