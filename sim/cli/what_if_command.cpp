// Implements `sim what-if`.
#include <fstream>
#include <iostream>

#include "io/time_zones/time_zones.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/what_if/report.hpp"
#include "sim/tools/what_if/what_if.hpp"

namespace drover::sim {
namespace {

Result<LiveFacts> read_live_facts(const std::string& path) {
    if (path.empty()) return LiveFacts{};
    constexpr std::size_t bytes_max = 1 << 20;
    std::string text(bytes_max, '\0');
    std::ifstream file{path, std::ios::binary};
    text.resize(static_cast<std::size_t>(file.read(text.data(), std::ssize(text)).gcount()));
    if (text.empty()) return fail(Errc::not_found, "the file is empty, or cannot be read");
    return parse_live_facts(text);
}

}  // namespace

int what_if_command(const Arguments& arguments) {
    auto live = read_live_facts(arguments.health_file);
    if (!live)
        return usage_error("--health " + arguments.health_file + ": " + live.error().message);
    live->zones = io::time_zones();
    auto backup = read_backup_argument(arguments);
    if (!backup) return exit_usage;
    const auto what_if = prepare_what_if(*backup, arguments.question, *live);
    if (!what_if) return usage_error(what_if.error().message);
    backup.reset();
    Pace pace;
    const auto outcomes = run_what_if(*what_if, [&](const WhatIfPosition& at) {
        if (!pace.is_due()) return;
        std::cerr << "seed " << at.seed << " of " << what_if->seeds << ", case "
                  << at.cases_done + 1 << " of " << at.cases << ": " << seconds(at.simulated)
                  << " simulated\n";
    });
    if (!outcomes) return usage_error(outcomes.error().message);
    std::cout << (arguments.json ? what_if_json(*outcomes) : what_if_text(*outcomes));
    if (!arguments.timeline.empty() &&
        !write_file(arguments.timeline, what_if_timeline(outcomes->front())))
        return exit_usage;
    const WhatIfOutcome& worst = outcomes->front();
    if (worst.survives()) return 0;
    return worst.failed_seeds > 0 || !worst.has_settled ? exit_proof : exit_code(Class::budget);
}

}  // namespace drover::sim
