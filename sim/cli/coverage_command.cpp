// Implements `sim coverage`.
#include <iostream>

#include "engine/schema/json_value.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/probe_counts.hpp"
#include "sim/tools/coverage/boundary_coverage.hpp"
#include "sim/tools/coverage/check_coverage.hpp"

namespace drover::sim {
namespace {

// Groups the items by their kind, such as "probe" or "node input".
std::map<std::string, Reached> coverage_by_kind(const Coverage& seen) {
    std::map<std::string, Reached> kinds;
    for (const auto& [name, is_reached] : reached_in(seen)) {
        const std::size_t space = name.rfind(' ');
        kinds[name.substr(0, space)][name.substr(space + 1)] = is_reached;
    }
    for (const Probe& probe : all_probes())
        kinds["probe"][std::string{probe.name} + " (" + std::string{probe.place} + ")"] =
            times_reached_in_process(probe) > 0;
    return kinds;
}

void print_coverage(const Coverage& seen, std::uint64_t runs, const Arguments& arguments) {
    using schema::JsonValue;
    JsonValue::Object json{{"runs", runs}};
    std::string text;
    for (const auto& [kind, items] : coverage_by_kind(seen)) {
        JsonValue::Array reached, missed;
        std::string lines;
        for (const auto& [name, is_reached] : items) {
            (is_reached ? reached : missed).emplace_back(name);
            if (!is_reached || arguments.verbose)
                lines += (is_reached ? "  reached: " : "  never reached: ") + name + "\n";
        }
        text += kind + ": " + std::to_string(reached.size()) + " of " +
                std::to_string(items.size()) + " reached\n" + lines;
        json.emplace_back(kind, JsonValue::Object{{"reached", reached}, {"never_reached", missed}});
    }
    json.emplace_back("checks", checks_as_json(seen.checks));
    text += "\n" + checks_as_text(seen.checks) + "\n";
    std::cout << (arguments.json ? schema::print_json(json, true)
                                 : text + std::to_string(runs) + " runs\n");
}

}  // namespace

int coverage_command(const Arguments& arguments) {
    const auto scenarios = read_all(arguments.files);
    if (!scenarios || !find_releases(*scenarios)) return exit_usage;
    Coverage seen;
    std::uint64_t runs = 0;
    int code = 0;
    for (const Scenario& scenario : *scenarios) {
        const auto seeds = seeds_for(scenario, arguments);
        if (!seeds) return exit_usage;
        if (scenario.large && scenarios->size() > 1) {
            std::cerr << "skip " << scenario.name << " (large: run it alone)\n";
            continue;
        }
        SweepReport report =
            sweep(scenario, *seeds, {.threads = arguments.threads, .keep_going = true},
                  progress_reporter(scenario.name));
        seen.add(report.coverage);
        runs += report.runs;
        if (!report.failure) continue;
        code = exit_code(report.failure->verdict == Class::pass ? Class::vacuous
                                                                : report.failure->verdict);
        report.later_failures.insert(report.later_failures.begin(), *report.failure);
        for (const RunReport& failure : report.later_failures)
            std::cerr << "failed (" << failure.check << "): sim run " << scenario.file << " --seed "
                      << failure.seed << "\n";
    }
    print_coverage(seen, runs, arguments);
    return code;
}

}  // namespace drover::sim
