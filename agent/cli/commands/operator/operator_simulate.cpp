// `operator what-if` and `operator upgrade plan` hand a snapshot to the `sim` program beside this
// one. Snapshots and jobs hold secrets, so they are passed in memory.

#include <filesystem>
#include <fstream>
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/other_program.hpp"
#include "engine/schema/json.hpp"
#include "io/os/process.hpp"

namespace drover::agent::cli {
namespace {

constexpr int simulation_error = 2;  // as in `sim`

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
    {"drain-deadline", true, "the deadline of each drain (default: 1h)"},
    {"scale", true, "JOB=COUNT or JOB/GROUP=COUNT; repeatable"},
    {"add-nodes", true, "NODE=COUNT adds empty nodes like this one; repeatable"},
    {"survive", true, "lose each `datacenter` or `node` in turn, and report the worst case"},
    {"horizon", true, "the longest time to simulate (default: 2h)"},
    {"timeline", true, "write the worst case to this file as an HTML page"},
};

// Returns the path of a file that `sim` can read.
Result<std::string> memory_file(const std::function<Result<void>(std::ostream&)>& fill) {
    const std::string path = make_secret_file();
    std::ofstream out{path, std::ios::binary};
    if (const auto filled = fill(out); !filled) return tl::unexpected{filled.error()};
    if (out.flush()) return path;
    return fail(Errc::internal, "a file in memory cannot be written; check free memory and /proc");
}

Result<std::string> snapshot_path(const Invocation& invocation) {
    const bool is_stale = invocation.flags.on("stale");
    if (const std::string* const file = invocation.flags.value("snapshot")) {
        if (is_stale) return fail(Errc::invalid_argument, "give either -snapshot or -stale");
        return file->starts_with('-') ? "./" + *file : *file;
    }
    return memory_file([&](std::ostream& out) {
        return invocation.api->stream("/v1/operator/snapshot",
                                      is_stale ? Parameters{{"stale", "true"}} : Parameters{},
                                      [&](std::string_view piece) { return !!(out << piece); });
    });
}

int run_simulator(const Invocation& invocation, std::vector<std::string> arguments,
                  std::span<const FlagSpec> passed_flags) {
    for (const FlagSpec& flag : passed_flags) {
        const std::string name = "-" + std::string{flag.name};
        for (const std::string& value : invocation.flags.values(flag.name)) {
            if (value.empty())
                return report_error("Error: " + name + " is empty", simulation_error);
            arguments.push_back("-" + name + "=" + value);
        }
    }
    if (invocation.flags.on("json")) arguments.emplace_back("--json");
    const auto snapshot = snapshot_path(invocation);
    if (!snapshot)
        return report_error("Error taking a snapshot: " + snapshot.error().message,
                            simulation_error);
    arguments.push_back(*snapshot);
    const std::string program =
        (std::filesystem::path{os::own_program()}.parent_path() / "sim").string() +
        os::program_suffix;
    arguments.insert(arguments.begin(), program);
    const auto code = run_instead(std::move(arguments));
    if (code) return *code;
    return report_error("Error running " + program + ": " + code.error().message +
                            "; install the package's `sim` beside `drover`",
                        simulation_error);
}

int operator_what_if(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    std::vector<std::string> arguments{"what-if"};
    if (const std::string& name = invocation.api->namespace_name(); !name.empty() && name != "*")
        arguments.push_back("--namespace=" + name);
    // -json selects the output here, so the job's reader gets only the variables.
    std::vector<std::string> variables;
    for (const std::string name : {"var", "var-file"}) {
        for (const auto& value : flags.values(name)) variables.push_back("-" + name + "=" + value);
    }
    if (!variables.empty() && flags.value("run") == nullptr)
        return report_error("Error: -var and -var-file need -run", simulation_error);
    const Flags job_flags = *Flags::parse({{"var", true, {}}, {"var-file", true, {}}}, variables);
    for (const std::string& path : flags.values("run")) {
        const auto file = memory_file([&](std::ostream& out) {
            return read_job_file(path, job_flags).map([&](const jobspec::Parsed& parsed) {
                for (const auto& warning : parsed.warnings) std::cerr << warning << "\n";
                out << schema::to_json(parsed.job, {.redact = false});
            });
        });
        if (!file) return report_error(file.error().message, simulation_error);
        arguments.push_back("--run=" + *file);
    }
    return run_simulator(invocation, std::move(arguments), change_flags);
}

int operator_upgrade_plan(const Invocation& invocation) {
    return run_simulator(invocation, {"upgrade-plan"}, {&plan_limit_flag, 1});
}

}  // namespace

std::vector<Command> operator_simulate_commands() {
    std::vector<FlagSpec> what_if_flags{std::begin(change_flags), std::end(change_flags)};
    what_if_flags.insert(
        what_if_flags.end(),
        {{"run", true, "run this job file; repeatable"},
         {"var", true, "set a variable of the job files as name=value; repeatable"},
         {"var-file", true, "read variables from this file; repeatable"},
         snapshot_flag,
         stale_snapshot_flag,
         json_flag});
    return {
        {.names = {"operator upgrade plan"},
         .usage = "[options]",
         .summary = "Plan the upgrade to this release, and prove it with the cluster's state",
         .help = "Run the command from the new package. It simulates the upgrade with the engines "
                 "of both releases, and lists the steps and the changed behaviour. It only reads "
                 "a snapshot from the cluster.",
         .exits = "0 safe, 2 error, 10 do not upgrade, 14 the limit was too short",
         .flags = {plan_limit_flag, snapshot_flag, stale_snapshot_flag, json_flag},
         .run = operator_upgrade_plan,
         .error_code = simulation_error},
        {.names = {"operator what-if"},
         .usage = "[options]",
         .summary = "Simulate failures and changes in a copy of the cluster",
         .help = "All changes happen together. The report shows which jobs lose instances and for "
                 "how long, what no longer fits, and whether the servers keep their quorum. The "
                 "command only reads a snapshot from the cluster.",
         .exits = "0 the cluster survives, 2 error, 10 instances are missing or the quorum is lost",
         .flags = std::move(what_if_flags),
         .run = operator_what_if,
         .error_code = simulation_error},
    };
}

}  // namespace drover::agent::cli
