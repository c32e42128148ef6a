// Implements `sim what-if`.
#include <iostream>

#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/what_if/report.hpp"
#include "sim/what_if/what_if.hpp"

namespace drover::sim {

int what_if_command(const Arguments& arguments) {
    auto backup = read_backup_argument(arguments);
    if (!backup) return exit_usage;
    const auto what_if = prepare_what_if(*backup, arguments.question);
    if (!what_if) return usage_error(what_if.error().message);
    backup.reset();
    Pace pace;
    const auto outcomes = run_what_if(*what_if, [&](std::size_t done, Duration simulated) {
        if (!pace.is_due()) return;
        std::cerr << "case " << done + 1 << " of " << what_if->cases.size() << ": "
                  << seconds(simulated) << " simulated\n";
    });
    if (!outcomes) return usage_error(outcomes.error().message);
    std::cout << (arguments.json ? what_if_json(*outcomes) : what_if_text(*outcomes));
    if (!arguments.timeline.empty() &&
        !write_file(arguments.timeline, what_if_timeline(outcomes->front())))
        return exit_usage;
    return outcomes->front().survives() ? 0 : exit_proof;
}

}  // namespace drover::sim
