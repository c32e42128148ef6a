// Defines the commands and options of `sim`. The program parses its arguments with these
// definitions, and the command-line reference is generated from them.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/near.hpp"
#include "engine/base/release.hpp"
#include "sim/cli/arguments.hpp"
#include "sim/cli/own_cluster_options.hpp"

namespace drover::sim {

inline std::string exit_codes_text() {
    std::string text = "Exit codes:";
    for (const auto& one : exit_codes) {
        const std::string code = std::to_string(one.code);
        text += "\n  " + code + std::string(4 - code.size(), ' ') + std::string{one.meaning};
    }
    return text;
}

inline void describe_engines(CLI::App& command, Arguments& arguments) {
    command.add_option("--engines", arguments.engines,
                       "directory with the engines that `make engine RELEASE=0.5.0` builds "
                       "(default: the engines installed or built with this program)");
}

inline void describe_proof(CLI::App& app, Arguments& arguments) {
    auto* const proof = app.add_subcommand(
        "upgrade-proof",
        "Upgrade a cluster in every order, with crashes and rollbacks, and print verdicts");
    proof->add_option("OLD", arguments.from, "the release to upgrade from, such as 0.5.0")
        ->required();
    proof->add_option("NEW", arguments.to, "the release to upgrade to, or HEAD for this build")
        ->required();
    proof->add_option("--like", arguments.like,
                      "a scenario whose cluster, load, world and checks replace the defaults");
    proof
        ->add_option("--seeds", arguments.seeds,
                     "run each upgrade path once for each of these seeds: A..B")
        ->default_str("1..3");
    proof->add_option("--keep", arguments.keep,
                      "write each upgrade path as a scenario into this directory");
    proof->add_flag("--json", arguments.json, "print JSON instead of a Markdown table");
    describe_engines(*proof, arguments);
    proof->footer(exit_codes_text());
}

inline void describe_downtime(CLI::App& app, Arguments& arguments) {
    CLI::App& command = *app.add_subcommand(
        "downtime", "Run drawn scripts on two releases, and compare how long each job is short");
    command.add_option("OLD", arguments.from, "the release to compare with, such as 0.5.0")
        ->required();
    command.add_option("NEW", arguments.to, "the release to judge, or HEAD for this build")
        ->required();
    command.add_option("--seeds", arguments.seeds, "draw one script for each of these seeds: A..B")
        ->default_str("1..20");
    command.add_option("--keep", arguments.keep,
                       "write each script as a scenario for each release into this directory");
    command.add_flag("-v,--verbose", arguments.verbose,
                     "also list explained cases, and the processes of each job that fails");
    command.add_flag("--json", arguments.json, "print JSON instead of text");
    describe_engines(command, arguments);
    command.footer(
        "Exit codes:\n"
        "  0   a guarantee explains all downtime that is more than 5 s longer under NEW\n"
        "  2   an argument is invalid, or an engine is missing\n"
        "  11  a job is short for longer, and no guarantee explains it\n"
        "  12  a run ended early, or this build failed a built-in check\n"
        "  15  an engine crashed");
}

inline CLI::App& describe_single_run(CLI::App& app, Arguments& arguments, const char* name,
                                     const char* summary) {
    CLI::App& command =
        describe_with_file(app, arguments, name, summary, "a scenario file (format sim/1)");
    command.add_option("--seed", arguments.seed, "the seed of the run, such as 7 or 0x5eed");
    describe_engines(command, arguments);
    return command;
}

inline void describe_threads(CLI::App& command, Arguments& arguments) {
    command
        .add_option("--threads", arguments.threads, "parallel runs (default: one for each core)")
        ->check(CLI::Range(1, 256));
}

inline void describe_explanations(CLI::App& app, Arguments& arguments) {
    const auto add_output = [&](CLI::App& command) {
        command.add_option("-o,--output", arguments.output,
                           "the file to write (default: standard output)");
    };
    add_output(describe_single_run(app, arguments, "expand",
                                   "Write what a swarm draws for a seed as plain steps"));
    auto& shrink = describe_single_run(app, arguments, "shrink",
                                       "Write the smallest scenario that fails in the same way");
    add_output(shrink);
    shrink.add_option("--limit", arguments.limit, "stop after this time, with the best result")
        ->default_str("4m");
    add_output(describe_single_run(app, arguments, "timeline",
                                   "Write a run as one self-contained HTML page"));
    auto& state = describe_single_run(app, arguments, "state",
                                      "Print the state of the cluster at one moment of a run");
    state.add_option("--at", arguments.at, "the simulated time, such as 82s (default: the end)");
    state.add_option("--job", arguments.job, "print only this job");
    state.add_option("--server", arguments.server, "whose state to print (default: the newest)")
        ->check(CLI::Range(1, 9));
    state.add_flag("--json", arguments.json, "print JSON");
}

inline void describe_hunt(CLI::App& app, Arguments& arguments) {
    auto& hunt = *app.add_subcommand(
        "hunt", "Search for failures by mutating the scenarios that reach new coverage");
    hunt.add_option("FILE", arguments.files, "scenario files (format sim/1) to start from")
        ->required();
    hunt.add_option("--for", arguments.hunt.time,
                    "stop after this time (default: 10m, or no limit with --cpu or --max)");
    hunt.add_option("--cpu", arguments.hunt.cpu, "stop after this CPU time, over all runs");
    hunt.add_option("--max", arguments.most, "stop after this many runs")
        ->check(CLI::Range(1, 1'000'000'000).description(""));
    hunt.add_option("--failures", arguments.hunt.failures_max,
                    "stop after this many different failures (default: 3)")
        ->check(CLI::Range(1, 1000));
    hunt.add_option("--corpus", arguments.hunt.corpus,
                    "the directory that keeps scenarios for the next hunt (default: hunt-corpus)");
    hunt.add_option("-o,--output", arguments.hunt.failures,
                    "the directory for the failing scenarios (default: hunt-failures)");
    hunt.add_option("--shrink", arguments.limit,
                    "the time for shrinking each failure, or 0 to keep it whole (default: 1m)");
    hunt.add_option("--seed", arguments.seed, "the seed of the search (default: a random one)");
    hunt.add_flag("-v,--verbose", arguments.verbose, "also list the probes that were not reached");
    hunt.add_flag("--json", arguments.json, "print JSON");
    describe_threads(hunt, arguments);
    describe_engines(hunt, arguments);
    hunt.footer(exit_codes_text());
}

inline void describe_searches(CLI::App& app, Arguments& arguments) {
    describe_hunt(app, arguments);
    auto& points = describe_single_run(app, arguments, "crash-points",
                                       "Repeat a run with a crash at every write and every send");
    points.add_option("--max", arguments.most, "try only this many, evenly spread (default: all)");
    points.add_flag("--keep-going", arguments.keep_going, "continue after a failure");
    points.add_option("-o,--output", arguments.output, "write the first failure as a scenario");
    points.add_flag("--json", arguments.json, "print JSON");
    describe_threads(points, arguments);
    points.footer(exit_codes_text());

    auto& explore = describe_single_run(
        app, arguments, "explore", "Try every action and fault, then pairs, wherever a job waits");
    explore
        .add_option("--max", arguments.cases_max,
                    "try at most this many cases, or all with 0 (default: 5000)")
        ->check(CLI::Range(0, 1'000'000'000).description(""));
    explore.add_flag("--keep-going", arguments.keep_going, "continue after a failure");
    explore.add_option("-o,--output", arguments.output, "write the first failure as a scenario");
    explore.add_flag("-v,--verbose", arguments.verbose, "also list the waiting states");
    explore.add_flag("--json", arguments.json, "print JSON");
    describe_threads(explore, arguments);
    explore.footer(exit_codes_text());
    auto& coverage = *app.add_subcommand(
        "coverage", "List the probes, requests and inputs that scenarios never reach");
    coverage.add_option("FILE", arguments.files, "scenario files (format sim/1)")->required();
    coverage.add_option("--seeds", arguments.seeds, "a range of seeds: A..B");
    coverage.add_flag("-v,--verbose", arguments.verbose, "also list what was reached");
    coverage.add_flag("--json", arguments.json, "print JSON");
    describe_threads(coverage, arguments);
    describe_engines(coverage, arguments);
}

// Defines all subcommands.
inline void describe(CLI::App& app, Arguments& arguments) {
    app.name("sim");
    app.description(
        "Runs Drover's engines in a simulated world: the same code that runs a cluster, with\n"
        "faults, upgrades and a clock of its own. A run is a function of scenario and seed.");
    app.footer(exit_codes_text());
    app.set_version_flag("--version", "sim v" + std::string{own_release},
                         "print this build's release, which scenarios call HEAD");
    app.require_subcommand(1);
    auto* const run = app.add_subcommand("run", "Run scenarios and report a verdict");
    run->add_option("FILE", arguments.files, "scenario files (format sim/1)")->required();
    auto* const seed = run->add_option("--seed", arguments.seed, "one seed, such as 7 or 0x5eed");
    run->add_option("--seeds", arguments.seeds, "a range of seeds: A..B")->excludes(seed);
    run->add_option("--trace", arguments.trace,
                    "write every event of a single run to this file, one JSON object a line");
    describe_engines(*run, arguments);
    run->add_option("--threads", arguments.threads,
                    "number of threads, for parallel runs or within one run (default: one for "
                    "each core)")
        ->check(CLI::Range(1, 256))
        ->each([&arguments](const std::string&) { arguments.has_threads_option = true; });
    run->add_flag("--keep-going", arguments.keep_going, "run all seeds, and report every failure");
    run->add_flag("--json", arguments.json, "print one JSON object instead of text");
    run->add_flag("--twice", arguments.twice, "run every seed twice and compare");
    run->add_flag("--progress", arguments.progress,
                  "print the progress of a single run every few seconds (always on for a "
                  "terminal)");
    run->add_flag("-v,--verbose", arguments.verbose,
                  "also print the randomly chosen options and all marks");
    run->add_flag("--real", arguments.real, "run real agents in network namespaces; needs root")
        ->excludes("--seeds", "--trace", "--threads", "--twice", "--engines", "--verbose");
    run->add_option("--keep", arguments.keep, "keep the real agents' logs below this directory")
        ->needs("--real");
    run->footer(exit_codes_text());
    auto* const check =
        app.add_subcommand("check", "Read scenarios and report errors, without running");
    check->add_option("FILE", arguments.files, "scenario files (format sim/1)")->required();
    check->add_flag("--real", arguments.real, "also report what `run --real` cannot carry out");
    describe_explanations(app, arguments);
    describe_searches(app, arguments);
    describe_proof(app, arguments);
    describe_downtime(app, arguments);
    describe_import(app, arguments);
    describe_what_if(app, arguments);
    describe_engines(describe_upgrade_plan(app, arguments), arguments);
    describe_replay(app, arguments);
}

// Returns an error message with suggestions for the first unknown subcommand or option, or an empty
// string if all are known.
inline std::string misspelt(const CLI::App& app, const std::vector<std::string>& arguments) {
    const auto report = [](const std::string& what, const std::vector<std::string>& near,
                           const std::string& command) {
        std::string guess;
        for (const auto& one : near) guess += (guess.empty() ? " Did you mean " : " or ") + one;
        return what + "." + guess + (guess.empty() ? "" : "?") + " `" + command +
               " --help` lists all.";
    };
    const auto all = [](const CLI::App*) { return true; };
    if (arguments.empty() || arguments.front().starts_with('-')) return {};
    const std::string& name = arguments.front();
    const CLI::App* subcommand = nullptr;
    std::vector<std::string> names;
    for (const CLI::App* const one : app.get_subcommands(all)) {
        names.push_back(one->get_name());
        if (one->get_name() == name) subcommand = one;
    }
    if (subcommand == nullptr)
        return report("sim " + name + ": no such command", near_names(name, names), "sim");
    names.clear();
    for (const CLI::Option* const one : subcommand->get_options()) {
        for (const std::string& long_name : one->get_lnames()) names.push_back("--" + long_name);
    }
    for (const std::string& argument : arguments) {
        if (argument == "--") break;
        const std::string option = argument.substr(0, argument.find('='));
        if (!option.starts_with("--") || std::ranges::find(names, option) != names.end()) continue;
        return report("sim " + name + ": no such option: " + option, near_names(option, names),
                      "sim " + name);
    }
    return {};
}

}  // namespace drover::sim
