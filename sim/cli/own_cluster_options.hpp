// Defines the subcommands of `sim` that read a snapshot or a recording of a real cluster.
#pragma once

#include <CLI/CLI.hpp>

#include "sim/cli/arguments.hpp"

namespace drover::sim {

inline CLI::App& describe_with_file(
    CLI::App& app, Arguments& arguments, const char* name, const char* summary,
    const char* file = "a file from `drover operator snapshot save`") {
    CLI::App& command = *app.add_subcommand(name, summary);
    command.add_option("FILE", arguments.files, file)
        ->required()
        ->expected(1)
        ->allow_extra_args(false);
    return command;
}

inline void describe_import(CLI::App& app, Arguments& arguments) {
    auto& command =
        describe_with_file(app, arguments, "import",
                           "Write a scenario that starts from a snapshot, without its secrets");
    command
        .add_option("-o,--output", arguments.output,
                    "the scenario to write; its state goes into NAME.state beside it")
        ->required();
    command
        .add_option("--keep-meta", arguments.kept_meta,
                    "keep this key of the nodes' metadata, although no job uses it; repeatable")
        ->allow_extra_args(false);
    command.add_flag("--force", arguments.force, "replace existing files");
}

inline void describe_what_if(CLI::App& app, Arguments& arguments) {
    auto& command = describe_with_file(app, arguments, "what-if",
                                       "Report what changes would do to the cluster in a snapshot");
    Question& question = arguments.question;
    const auto change = [&](const char* name, auto& values, const std::string& help) {
        command.add_option(name, values, help + "; repeatable")->allow_extra_args(false);
    };
    change("--lose-datacenter", question.lost_datacenters, "lose its nodes and servers");
    change("--lose-pool", question.lost_pools, "lose the nodes of this pool");
    change("--lose-node", question.lost_nodes, "lose the node with this name or ID");
    change("--lose-server", question.lost_servers, "lose the server with this name");
    change("--drain", question.drained_nodes, "drain the node with this name or ID");
    change("--run", question.job_files, "run this job file");
    command.add_option("--assume-broken", question.assumed_broken,
                       "assume that the new version in --run `crashes` or stays `unhealthy`, and "
                       "show what the rollback costs");
    change("--scale", question.scalings, "JOB=COUNT or JOB/GROUP=COUNT");
    change("--add-nodes", question.new_nodes, "NODE=COUNT adds empty nodes like this one");
    change("--rebalance", question.rebalance_goals,
           "then rebalance for the goal `blocked`, `preferences` or `empty`");
    command.add_option("--survive", question.survive,
                       "lose each `datacenter`, `node` or `server` in turn");
    command.add_flag("--evaluate", question.evaluates_all, "evaluate every job that has not ended");
    command.add_flag("--release", question.releases,
                     "release a held cluster, and name what stops, runs again or waits");
    command.add_option("--namespace", question.namespace_, "of the jobs in --run and --scale");
    command
        .add_option("--drain-deadline", question.drain_deadline,
                    "the deadline of each drain, `none` or `force`")
        ->capture_default_str()
        ->needs("--drain");
    command.add_option("--horizon", question.horizon, "the longest time to simulate")
        ->default_str("2h");
    command
        .add_flag("--ignore-system", question.ignores_system_jobs,
                  "drains leave system jobs running")
        ->needs("--drain");
    command
        .add_option("--max-outage", question.max_outage, "how long a service may have no instance")
        ->capture_default_str();
    command
        .add_option("--seeds", question.seeds,
                    "how many runs to compare (default: by the cluster's size)")
        ->check(CLI::Range(1, 1000));
    command.add_option("--health", arguments.health_file,
                       "a response of /v1/operator/autopilot/health from the time of the snapshot");
    command.add_option("--timeline", arguments.timeline, "write the worst case as an HTML page");
    command.add_flag("--json", arguments.json, "print JSON");
    command.footer(
        "Exit codes: 0 the cluster survives, 2 error, 10 it does not survive, 14 cannot tell");
}

inline CLI::App& describe_upgrade_plan(CLI::App& app, Arguments& arguments) {
    auto& command = describe_with_file(app, arguments, "upgrade-plan",
                                       "Plan and prove the upgrade of the cluster in a snapshot");
    command.add_option("--limit", arguments.limit, "skip the paths that do not fit into this time")
        ->default_str("100s");
    command.add_flag("--json", arguments.json, "print JSON");
    command.footer("Exit codes: 0 safe, 2 error, 10 do not upgrade, 14 the limit was too short");
    return command;
}

inline void describe_replay(CLI::App& app, Arguments& arguments) {
    auto& command = describe_with_file(app, arguments, "replay",
                                       "Run an agent's recording again, and compare every step",
                                       "a file from an agent's flight recorder");
    command
        .add_option("--key", arguments.key_file,
                    "the private key from `drover operator flight-recorder keygen`")
        ->required();
    command.add_option("--step", arguments.step, "stop after this step (default: the last)");
    command.add_flag("--state", arguments.prints_state, "print the state after the last step");
    command.add_option("--timeline", arguments.timeline, "write the steps as an HTML page");
    command.add_flag("--json", arguments.json, "print JSON");
    command.footer(
        "Exit codes: 0 all steps are equal, 2 error or damage, 13 a step differs, "
        "15 the engine crashed");
}

}  // namespace drover::sim
