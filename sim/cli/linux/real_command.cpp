// Implements `sim run --real` and `sim check --real`.
#include <filesystem>
#include <iostream>

#include "engine/base/text.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/cli/child_process.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/run_json.hpp"
#include "sim/cli/shared.hpp"
#include "sim/scenario/vocabulary.hpp"
#include "sim/tools/real/real_run.hpp"
#include "sim/tools/real/site.hpp"
#include "sim/tools/real/support.hpp"

namespace drover::sim {
namespace {

bool can_run_for_real(const Scenario& scenario) {
    const RealSupport support = real_support(scenario);
    if (!support.obstacles.empty()) {
        usage_error(scenario.file + ": --real cannot carry out " +
                    views::listed(support.obstacles));
        return false;
    }
    for (const std::string& setting : support.replaced)
        std::cerr << scenario.file << ": warning: --real does not apply " << setting << "\n";
    return true;
}

Result<RunReport> run_in_namespaces(const Scenario& scenario, std::uint64_t seed,
                                    const std::string& keep) {
    namespace fs = std::filesystem;
    std::error_code error;
    const std::string program = fs::read_symlink("/proc/self/exe", error).parent_path() / "drover";
    if (!fs::exists(program, error))
        return fail(Errc::not_found, program + " is missing; install `drover` beside `sim`");
    const std::string logs = keep.empty() ? "" : keep / fs::path{scenario.file}.stem();
    if (!logs.empty()) fs::create_directories(logs, error);
    if (error) return fail(Errc::invalid_argument, "--keep " + logs + ": " + error.message());
    const Duration limit =
        scenario.phases.chaos + scenario.phases.converge + std::chrono::minutes{3};
    return run_in_child(scenario.name, limit, [&](const RunProgress& progress) {
        const auto report = leave_host_namespaces().and_then([&] {
            return run_in_child(scenario.name, limit, [&](const RunProgress&) {
                return run_real(scenario, seed, {program, logs, progress});
            });
        });
        return report ? *report : throw std::runtime_error{report.error().message};
    });
}

}  // namespace

int real_check_command(const Arguments& arguments) {
    const auto scenarios = read_all(arguments.files);
    if (!scenarios) return exit_usage;
    int code = 0;
    for (const Scenario& scenario : *scenarios) {
        if (can_run_for_real(scenario)) {
            std::cout << scenario.file << ": ok, " << escaped_for_terminal(scenario.name) << "\n";
        } else {
            code = exit_usage;
        }
    }
    return code;
}

int real_run_command(const Arguments& arguments) {
    const auto scenarios = read_all(arguments.files);
    if (!scenarios || std::ranges::count(*scenarios, false, can_run_for_real) > 0)
        return exit_usage;
    Class verdict = Class::pass;
    schema::JsonValue::Array results;
    for (const Scenario& scenario : *scenarios) {
        const auto seeds = seeds_for(scenario, arguments);
        if (!seeds) return exit_usage;
        auto report = run_in_namespaces(scenario, seeds->first, arguments.keep);
        if (!report) return usage_error(scenario.file + ": " + report.error().message);
        if (verdict == Class::pass) verdict = report->verdict;
        SweepReport sum;
        sum.seeds = {report->seed = seeds->first, seeds->first};
        sum.runs = 1;
        if (report->verdict != Class::pass) sum.failure = *report;
        results.push_back(sweep_json(scenario, sum));
        if (arguments.json) continue;
        if (sum.failure) {
            std::cout << scenario.file << ": " << report->check << " at "
                      << seconds(report->failed_at) << "\n  "
                      << escaped_for_terminal(report->message, Lines::keep) << "\nFAIL ";
        }
        std::cout << word_of(class_words, report->verdict) << " "
                  << escaped_for_terminal(scenario.name) << " on real agents" << std::endl;
    }
    if (arguments.json) print_run_json(verdict, std::move(results));
    return exit_code(verdict);
}

}  // namespace drover::sim
