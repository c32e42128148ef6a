// The `sim` command: reads scenarios, runs them, reports. Exit codes are part of its interface.

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

#include "engine/base/text.hpp"
#include "io/os/process.hpp"
#include "io/os/terminal.hpp"
#include "sim/cli/command_line.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/run_json.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/coverage/check_coverage.hpp"
#include "sim/world/kernel/current_run.hpp"
#include "sim/world/releases/releases.hpp"

#ifdef DROVER_MIMALLOC
#include <mimalloc.h>
#endif

namespace drover::sim {
namespace {

// build/dev/bin/sim finds build/dev/engines, /usr/bin/sim /usr/lib/drover/engines.
std::vector<std::filesystem::path> usual_engines() {
    const auto above = std::filesystem::path{os::own_program()}.parent_path().parent_path();
    return {above / "engines", above / "lib/drover/engines"};
}

struct Totals {
    std::uint64_t runs{}, events{}, hash{};
    Duration simulated{}, wall{};
    Class verdict{Class::pass};
    bool as_expected{true};
    std::string seeds;
};

void add(Totals& totals, const SweepReport& report, Duration wall) {
    totals.hash = totals.runs == 0 ? report.hash : totals.hash * 0x100000001b3ULL ^ report.hash;
    totals.runs += report.runs;
    totals.events += report.events;
    totals.simulated += report.simulated;
    totals.wall += wall;
    totals.seeds = seed_text(report.seeds);
    if (!report.failure || !totals.as_expected) return;
    totals.as_expected = false;
    // A scenario that was to fail and passed is as much a failure as the other way round.
    totals.verdict =
        report.failure->verdict == Class::pass ? Class::vacuous : report.failure->verdict;
    if (report.runs > 1) totals.seeds = std::to_string(report.failure->seed);
    totals.hash = report.failure->hash;
}

// The most that this process ever held. Known to the command only: a run must not look at it.
std::uint64_t peak_memory_mib() { return os::peak_memory_bytes() >> 20; }

void print_line(const std::string& name, const Totals& totals) {
    std::cout << (totals.as_expected
                      ? "pass"
                      : std::string{"FAIL "} + std::string{word_of(class_words, totals.verdict)})
              << (name.empty() ? "" : " ") << name << " seed=" << totals.seeds
              << " hash=" << hex(totals.hash) << " runs=" << totals.runs
              << " events=" << totals.events << " sim=" << seconds(totals.simulated)
              << " wall=" << seconds(totals.wall);
    if (totals.runs == 1) std::cout << " memory=" << peak_memory_mib() << "MiB";
    std::cout << std::endl;
}

void print_failures(const Scenario& scenario, const SweepReport& report) {
    if (report.failure) print_failure(scenario, *report.failure);
    if (report.later_failures.empty()) return;
    std::map<std::string, std::size_t> by_check{{report.failure->check, 1}};
    for (const RunReport& failure : report.later_failures) {
        print_failure(scenario, failure);
        ++by_check[failure.check];
    }
    std::cout << "\n" << report.later_failures.size() + 1 << " of " << report.runs << " failed\n";
    for (const auto& [check, count] : by_check) std::cout << "  " << check << " " << count << "\n";
}

// A refused step is done, so a pass would hide it. Random faults and optional steps provoke many.
void print_refusals(const Scenario& scenario, const SweepReport& report) {
    if (report.refusals.empty() || report.failure || scenario.swarm.enabled ||
        !scenario.swarm.draw.empty() || std::ranges::any_of(scenario.timeline, &Step::is_optional))
        return;
    std::cout << "warning:" << escaped_for_terminal(report.refusals, Lines::keep) << "\n";
}

void print_marks(const Marks& marks) {
    for (const auto& [name, count] : marks.all()) {
        if (count != 0) std::cout << "  " << name << " " << count << "\n";
    }
}

// Within a run: for whoever watches, or asks for it.
RunProgress run_progress_reporter(const std::string& name, const Arguments& arguments) {
    if (!arguments.progress && !os::is_terminal(STDERR_FILENO)) return {};
    return [name, pace = std::make_shared<Pace>()](Duration simulated, std::uint64_t events) {
        if (!pace->is_due()) return;
        std::cerr << name << ": " << seconds(simulated) << " simulated, " << events << " events\n";
    };
}

// What a run frees it soon needs again: to give it back to the system in between takes a third of
// the time of a large run. And such a run has gigabytes in use, all over the place.
void prepare_memory([[maybe_unused]] const std::vector<Scenario>& scenarios) {
#ifdef DROVER_MIMALLOC
    mi_option_disable(mi_option_allow_decommit);
    const bool large = std::any_of(scenarios.begin(), scenarios.end(),
                                   [](const Scenario& scenario) { return scenario.large; });
    mi_option_set_enabled(mi_option_large_os_pages, large);
#endif
}

int run_all(const Arguments& arguments) {
    const auto scenarios = read_all(arguments.files);
    if (!scenarios) return exit_usage;
    if (!find_releases(*scenarios)) return exit_usage;
    prepare_memory(*scenarios);
    std::ofstream trace;
    if (!arguments.trace.empty()) {
        trace.open(arguments.trace);
        if (!trace) {
            std::cerr << "sim: --trace " << arguments.trace << ": cannot be written\n";
            return exit_usage;
        }
    }
    Totals all;
    schema::JsonValue::Array sweeps;
    for (const auto& scenario : *scenarios) {
        const auto seeds = seeds_for(scenario, arguments);
        if (!seeds) return exit_usage;
        if (!arguments.trace.empty() && (scenarios->size() != 1 || seeds->first != seeds->last)) {
            std::cerr << "sim: --trace records one run: give one file and one --seed\n";
            return exit_usage;
        }
        if (scenario.large && (scenarios->size() != 1 || seeds->first != seeds->last)) {
            (arguments.json ? std::cerr : std::cout)
                << "skip " << scenario.name << " (large: run it alone, with one seed)\n";
            continue;
        }
        if (arguments.has_threads_option && !scenario.releases().empty()) {
            std::cerr
                << "sim: --threads has no effect on " << scenario.name
                << ": engines of other releases use one thread; start sim several times, with "
                   "other seeds\n";
        }
        const auto began = std::chrono::steady_clock::now();
        const SweepReport report =
            sweep(scenario, *seeds,
                  {arguments.threads, arguments.twice, trace.is_open() ? &trace : nullptr,
                   run_progress_reporter(scenario.name, arguments), arguments.keep_going},
                  progress_reporter(scenario.name));
        Totals one;
        add(one, report, std::chrono::steady_clock::now() - began);
        add(all, report, std::chrono::steady_clock::now() - began);
        if (arguments.json) {
            sweeps.push_back(sweep_json(scenario, report));
            continue;
        }
        if (arguments.verbose) {
            if (report.only) std::cout << report.only->drawn;
            print_marks(report.marks);
        }
        std::cout << omissions_as_text(report.coverage.checks);
        print_refusals(scenario, report);
        print_failures(scenario, report);
        if (scenarios->size() > 1) print_line(scenario.name, one);
    }
    if (arguments.json) print_run_json(all.verdict, std::move(sweeps));
    if (!arguments.json) print_line(scenarios->size() == 1 ? scenarios->front().name : "", all);
    return all.as_expected ? 0 : exit_code(all.verdict);
}

int check_all(const Arguments& arguments) {
    const auto scenarios = read_all(arguments.files);
    if (!scenarios) return exit_usage;
    for (const auto& scenario : *scenarios)
        std::cout << scenario.file << ": ok, " << scenario.name << "\n";
    return 0;
}

bool prints_json = false;

// A broken invariant aborts. Say which run it was before the process ends.
extern "C" void report_crash(int) {
    const CurrentRun run = current_run;
    if (run.scenario != nullptr && prints_json) {
        SweepReport report;
        report.seeds = {run.seed, run.seed};
        report.failure.emplace().seed = run.seed;
        report.failure->verdict = Class::crash;
        print_run_json(Class::crash, {sweep_json(*run.scenario, report)});
    } else if (run.scenario != nullptr) {
        std::printf(
            "\n%s: crash\nreplay: sim run %s --seed %llu\nFAIL crash %s seed=%llu hash=%016x\n",
            run.scenario->file.c_str(), run.scenario->file.c_str(),
            static_cast<unsigned long long>(run.seed), run.scenario->name.c_str(),
            static_cast<unsigned long long>(run.seed), 0);
        std::fflush(stdout);
    }
    std::_Exit(exit_code(Class::crash));
}

int main_(int argc, char** argv) {
    os::prepare_process();
    CLI::App app;
    app.allow_windows_style_options(false);  // "/tmp/a.yaml" is a file on every system
    Arguments arguments;
    describe(app, arguments);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        const std::string wrong = misspelt(app, {argv + 1, argv + argc});
        const bool wants_help = error.get_exit_code() == 0;
        if (wants_help || (argc > 1 && wrong.empty())) return app.exit(error) == 0 ? 0 : exit_usage;
        std::cerr << (argc > 1 ? wrong + "\n" : app.help());
        return exit_usage;
    }
    prints_json = arguments.json;
    std::signal(SIGABRT, report_crash);
    Releases::all().search_in(arguments.engines.empty()
                                  ? usual_engines()
                                  : std::vector<std::filesystem::path>{arguments.engines});
    if (app.got_subcommand("coverage")) return coverage_command(arguments);
    if (app.got_subcommand("crash-points")) return crash_points_command(arguments);
    if (app.got_subcommand("downtime")) return downtime_command(arguments);
    if (app.got_subcommand("expand")) return expand_command(arguments);
    if (app.got_subcommand("explore")) return explore_command(arguments);
    if (app.got_subcommand("hunt")) return hunt_command(arguments);
    if (app.got_subcommand("shrink")) return shrink_command(arguments);
    if (app.got_subcommand("state")) return state_command(arguments);
    if (app.got_subcommand("timeline")) return timeline_command(arguments);
    if (app.got_subcommand("upgrade-proof")) return prove_upgrade(arguments);
    if (app.got_subcommand("import")) return import_command(arguments);
    if (app.got_subcommand("what-if")) return what_if_command(arguments);
    if (app.got_subcommand("upgrade-plan")) return upgrade_plan_command(arguments);
    if (app.got_subcommand("replay")) return replay_command(arguments);
    if (arguments.real)
        return (app.got_subcommand("check") ? real_check_command : real_run_command)(arguments);
    return app.got_subcommand("check") ? check_all(arguments) : run_all(arguments);
}

}  // namespace
}  // namespace drover::sim

int main(int argc, char** argv) { return drover::sim::main_(argc, argv); }
