// Implements `sim upgrade-plan`.
#include <iostream>

#include "engine/base/duration.hpp"
#include "sim/cli/child_process.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/upgrade_plan/plan.hpp"

namespace drover::sim {
namespace {

// A child process returns its memory, obeys the limit, and turns a crash into a verdict.
ProofRow run_isolated(const ProofCase& path, Duration limit) {
    std::cerr << "proving " << path.name << "\n";
    const auto report = run_in_child(path.name, limit, [&](const RunProgress& progress) {
        return run(path.scenario, 1, nullptr, progress);
    });
    if (!report) {
        const Class verdict = report.error().code == Errc::timed_out ? Class::budget : Class::crash;
        return {path.name, 1, verdict, 1, "crash", {}, report.error().message};
    }
    SweepReport sum;
    sum.failure = *report;
    sum.coverage = report->coverage;
    ProofRow row = row_of(path, sum);
    // A path that uses up its events or its simulated time never comes to rest.
    if (row.verdict == Class::budget) row.verdict = Class::liveness;
    return row;
}

}  // namespace

int upgrade_plan_command(const Arguments& arguments) {
    const auto limit = drover::parse_duration(arguments.limit.empty() ? "100s" : arguments.limit);
    if (!limit || *limit < std::chrono::seconds{1} || *limit > std::chrono::hours{168})
        return usage_error("--limit " + arguments.limit + ": write a duration from 1s to 168h");
    const auto backup = read_backup_argument(arguments);
    if (!backup) return exit_usage;
    const auto plan = plan_upgrade(*backup, *limit, run_isolated);
    if (!plan) return usage_error(plan.error().message);
    std::cout << (arguments.json ? plan_json(*plan) : plan_text(*plan));
    if (plan->verdict == UpgradePlan::Verdict::incomplete) return exit_code(Class::budget);
    return plan->verdict == UpgradePlan::Verdict::unsafe ? exit_proof : 0;
}

}  // namespace drover::sim
