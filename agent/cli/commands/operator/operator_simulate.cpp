// `operator what-if` and `operator upgrade plan`.
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/simulator.hpp"

namespace drover::agent::cli {
namespace {

constexpr FlagSpec snapshot_flag{"snapshot", true, "read this file instead of the running cluster"};
constexpr FlagSpec stale_snapshot_flag{"stale", false, "take the snapshot even without a leader"};
constexpr FlagSpec plan_limit_flag{
    "limit", true, "skip the upgrade paths that do not fit into this time (default: 100s)"};
// `sim what-if` has options of the same names.
constexpr FlagSpec change_flags[]{
    {"lose-datacenter", true, "lose the nodes and servers of this datacenter; repeatable"},
    {"lose-pool", true, "lose the nodes of this pool; repeatable"},
    {"lose-node", true, "lose the node with this name or ID; repeatable"},
    {"lose-server", true, "lose the server with this name; repeatable"},
    {"drain", true, "drain the node with this name or ID; repeatable"},
    {"drain-deadline", true, "the deadline of each drain, `none` or `force` (default: 1h)"},
    {"scale", true, "JOB=COUNT or JOB/GROUP=COUNT; repeatable"},
    {"add-nodes", true, "NODE=COUNT adds empty nodes like this one; repeatable"},
    {"rebalance", true,
     "rebalance after the other changes, for the goal `blocked`, `preferences` or `empty`"},
    {"survive", true, "lose each `datacenter`, `node` or `server` in turn, and report the worst"},
    {"horizon", true, "the longest time to simulate (default: 2h)"},
    max_outage_flag,
    assume_broken_flag,
    {"seeds", true, "how many runs to compare (default: by the size of the cluster)"},
    {"timeline", true, "write the worst case to this file as an HTML page"},
};

int operator_what_if(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    std::vector<std::string> options;
    for (const std::string name : {"json", "ignore-system"}) {
        if (flags.on(name)) options.push_back("--" + name);
    }
    // -json selects the output here, so the job's reader gets only the variables.
    std::vector<std::string> variables;
    for (const std::string name : {"var", "var-file"}) {
        for (const auto& value : flags.values(name)) variables.push_back("-" + name + "=" + value);
    }
    if (!variables.empty() && flags.value("run") == nullptr)
        return report_error("Error: -var and -var-file need -run", simulation_error);
    if (flags.value("assume-broken") != nullptr && flags.value("run") == nullptr)
        return report_error("Error: -assume-broken needs -run with the new version's job file",
                            simulation_error);
    const Flags job_flags = *Flags::parse({{"var", true, {}}, {"var-file", true, {}}}, variables);
    std::vector<schema::Job> jobs;
    for (const std::string& path : flags.values("run")) {
        auto parsed = or_fail(read_job_file(path, job_flags));
        for (const auto& warning : parsed.warnings) std::cerr << warning << "\n";
        jobs.push_back(std::move(parsed.job));
    }
    return run_what_if(invocation, std::move(options), jobs, change_flags);
}

int operator_upgrade_plan(const Invocation& invocation) {
    std::vector<std::string> arguments{"upgrade-plan"};
    if (invocation.flags.on("json")) arguments.emplace_back("--json");
    return run_simulator(invocation, std::move(arguments), {&plan_limit_flag, 1});
}

}  // namespace

std::vector<Command> operator_simulate_commands() {
    std::vector<FlagSpec> what_if_flags{std::begin(change_flags), std::end(change_flags)};
    what_if_flags.insert(
        what_if_flags.end(),
        {{"run", true, "run this job file; repeatable"},
         {"var", true, "set a variable of the job files as name=value; repeatable"},
         {"var-file", true, "read variables from this file; repeatable"},
         {"ignore-system", false, "drains leave system jobs running"},
         snapshot_flag,
         stale_snapshot_flag,
         json_flag});
    return {
        {.names = {"operator upgrade plan"},
         .summary = "Plan the upgrade to this release, and prove it with the cluster's state",
         .help = "Run the command from the new package. It simulates the upgrade with the engines "
                 "of both releases, and lists the steps and the changed behaviour. It only reads "
                 "a snapshot from the cluster.",
         .exits = "0 safe, 2 error, 10 do not upgrade, 14 the limit was too short",
         .flags = {plan_limit_flag, snapshot_flag, stale_snapshot_flag, json_flag},
         .run = operator_upgrade_plan,
         .error_code = simulation_error},
        {.names = {"operator what-if"},
         .summary = "Simulate failures and changes in a copy of the cluster",
         .help = "All changes happen together. The report shows which jobs lose instances and for "
                 "how long, what no longer fits, and whether the servers keep their quorum. The "
                 "command only reads from the cluster.",
         .exits = "0 the cluster survives, 2 error, 10 it does not or may not, 14 cannot tell",
         .flags = std::move(what_if_flags),
         .run = operator_what_if,
         .error_code = simulation_error},
    };
}

}  // namespace drover::agent::cli
