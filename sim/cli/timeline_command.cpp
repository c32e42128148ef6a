// Implements `sim timeline`.
#include <iostream>

#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/timeline/timeline.hpp"

namespace drover::sim {

int timeline_command(const Arguments& arguments) {
    const auto one = read_one_run(arguments);
    if (!one) return exit_usage;
    Pace pace;
    const auto [report, html] = record_timeline(
        one->file.scenario, one->seed, [&](Duration simulated, std::uint64_t /*events*/) {
            if (pace.is_due()) std::cerr << seconds(simulated) << " simulated\n";
        });
    if (!write_output(arguments, html)) return exit_usage;
    if (arguments.output.empty()) return 0;
    std::cout << "wrote " << arguments.output << " (" << html.size() / 1000 << " kB); the run "
              << (report.check.empty()
                      ? "passes"
                      : "fails the check " + report.check + " at " + seconds(report.failed_at))
              << "\n";
    return 0;
}

}  // namespace drover::sim
