// Defines the commands and options of `sim`. The program parses its arguments with these
// definitions, and the command-line reference is generated from them.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "engine/base/near.hpp"
#include "engine/base/release.hpp"

namespace drover::sim {

struct Arguments {
    std::vector<std::string> files;
    std::string seed, seeds, trace, engines;
    std::string from, to, like, keep;  // used by upgrade-proof only
    unsigned threads{std::max(1U, std::thread::hardware_concurrency())};
    bool has_threads_option{};
    bool twice{}, verbose{}, progress{}, json{};
};

struct ExitCode {
    int code;
    std::string_view meaning;
};

inline constexpr int exit_usage = 2;
inline constexpr int exit_proof = 10;  // upgrade-proof found an upgrade path that fails
inline constexpr std::array exit_codes{
    ExitCode{0, "every run ended as its scenario expects"},
    ExitCode{exit_usage, "an argument or a scenario is invalid"},
    ExitCode{10, "safety: something happened that must never happen"},
    ExitCode{11, "liveness: something did not happen in time"},
    ExitCode{12, "vacuous: what the scenario asks for never happened, so the run proves nothing"},
    ExitCode{13, "two runs with the same seed differ"},
    ExitCode{14, "the run used up its budget"},
    ExitCode{15, "the engine crashed"}};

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
                       "directory with the engines that `make engine RELEASE=0.3.0` builds "
                       "(default: the engines installed or built with this program)");
}

inline void describe_proof(CLI::App& app, Arguments& arguments) {
    auto* const proof = app.add_subcommand(
        "upgrade-proof",
        "Upgrade a cluster in every order, with crashes and rollbacks, and print verdicts");
    proof->add_option("OLD", arguments.from, "the release to upgrade from, such as 0.3.0")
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

// Defines the subcommands "run", "check" and "upgrade-proof".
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
    run->add_flag("--twice", arguments.twice, "run every seed twice and compare");
    run->add_flag("--progress", arguments.progress,
                  "print the progress of a single run every few seconds (always on for a "
                  "terminal)");
    run->add_flag("-v,--verbose", arguments.verbose,
                  "also print the randomly chosen options and all marks");
    run->footer(exit_codes_text());
    auto* const check =
        app.add_subcommand("check", "Read scenarios and report errors, without running");
    check->add_option("FILE", arguments.files, "scenario files (format sim/1)")->required();
    describe_proof(app, arguments);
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
