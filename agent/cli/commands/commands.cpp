// All commands, and the order in which they are listed.
#include <algorithm>

#include "agent/cli/commands/quota.hpp"
#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {
namespace {

std::vector<Command> in_table_order() {
    std::vector<Command> all{{.names = {"version"},
                              .usage = "",
                              .summary = "Print Drover's version",
                              .run = version,
                              .uses_api = false}};
    for (auto* const of_noun : {agent_commands,
                                alloc_commands,
                                config_commands,
                                deployment_commands,
                                eval_commands,
                                job_status_commands,
                                job_look_commands,
                                job_run_commands,
                                job_change_commands,
                                job_restart_commands,
                                job_launch_commands,
                                job_action_commands,
                                namespace_commands,
                                quota_commands,
                                node_status_commands,
                                node_change_commands,
                                node_stop_tasks_commands,
                                node_pool_commands,
                                node_meta_commands,
                                operator_fsck_commands,
                                operator_raft_commands,
                                operator_raft_recover_commands,
                                operator_raft_log_commands,
                                operator_scheduler_commands,
                                operator_snapshot_commands,
                                operator_migrate_commands,
                                operator_upgrade_commands,
                                operator_region_commands,
                                operator_rebalance_commands,
                                operator_waits_commands,
                                operator_simulate_commands,
                                operator_flight_recorder_commands,
                                operator_autopilot_commands,
                                operator_api_commands,
                                operator_debug_commands,
                                agent_look_commands,
                                fmt_commands,
                                volume_commands,
                                host_volume_commands,
                                csi_volume_commands,
                                scaling_commands,
                                server_commands,
                                service_commands,
                                status_commands,
                                system_commands,
                                acl_token_commands,
                                acl_policy_commands,
                                acl_role_commands,
                                acl_auth_method_commands,
                                acl_binding_rule_commands,
                                login_commands,
                                var_commands,
                                var_lock_commands,
                                operator_root_keyring_commands,
                                operator_gossip_keyring_commands,
                                node_identity_commands,
                                tls_commands,
                                windows_commands}) {
        for (auto& command : of_noun()) all.push_back(std::move(command));
    }
    return all;
}

std::size_t place_of_noun(const Command& command) {
    return static_cast<std::size_t>(std::ranges::find(nouns(), noun_of(command), &Noun::name) -
                                    nouns().begin());
}

std::vector<Command> make_commands() {
    std::vector<Command> all = in_table_order();
    std::ranges::stable_sort(all, {}, [](const Command& one) {
        const std::size_t noun = place_of_noun(one);
        if (noun == nouns().size()) return std::pair{noun, std::ptrdiff_t{0}};
        const auto& topics = nouns()[noun].topics;
        return std::pair{noun, std::ranges::find(topics, one.topic) - topics.begin()};
    });
    return all;
}

}  // namespace

const std::vector<Noun>& nouns() {
    static const std::vector<Noun> all{
        {"agent", "Run an agent: a server, a client, or both"},
        {"job", "Run, watch and change jobs", {"Write and run", "Inspect", "Change", "Launch"}},
        {"alloc", "Inspect, restart and stop allocations, and read their logs"},
        {"status", "List jobs, or show any object by its ID"},
        {"node", "Inspect and drain nodes, and manage node pools"},
        {"deployment", "Inspect, promote, pause and fail deployments"},
        {"service", "Inspect registered services"},
        {"eval", "Inspect and delete the scheduler's evaluations"},
        {"server", "List, join and remove servers"},
        {"namespace", "Manage namespaces"},
        {"quota", "Limit what namespaces may use", {}, true},
        {"var", "Manage encrypted variables and locks"},
        {"acl", "Manage ACL tokens, policies, roles and auth methods"},
        {"login", "Log in with an identity provider to get an ACL token"},
        {"tls", "Create and inspect TLS certificates"},
        {"scaling", "Inspect the scaling policies of jobs", {}, true},
        {"operator", "Back up, upgrade and repair the servers"},
        {"monitor", "Stream the log of an agent", {}, true},
        {"event", "Stream the events of the cluster", {}, true},
        {"config", "Check the configuration of an agent", {}, true},
        {"fmt", "Format job files and configuration files", {}, true},
        {"agent-info", "Show the state of an agent", {}, true},
        {"check", "Check the health of an agent", {}, true},
        {"volume", "Create and inspect host volumes and CSI volumes", {}, true},
        {"plugin", "Inspect CSI plugins", {}, true},
        {"ui", "Open the web UI"},
        {"system", "Run garbage collection and other maintenance", {}, true},
        {"windows", "Run the agent as a Windows service", {}, true},
        {"version", "Print Drover's version", {}, true}};
    return all;
}

const std::vector<Command>& commands() {
    static const std::vector<Command> all = make_commands();
    return all;
}

std::string_view noun_of(const Command& command) {
    const std::string_view name = command.names.front();
    return name.substr(0, name.find(' '));
}

std::vector<FlagSpec> flags_of(const Command& command) {
    std::vector<FlagSpec> flags = command.flags;
    if (command.uses_api) flags.insert(flags.end(), client_flags().begin(), client_flags().end());
    return flags;
}

Found find_command(const std::vector<std::string>& arguments) {
    Found found;
    std::string words;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        words += (i == 0 ? "" : " ") + arguments[i];
        for (const Command& command : commands()) {
            if (std::ranges::find(command.names, words) != command.names.end())
                found = {&command, i + 1};
        }
    }
    return found;
}

int run_named(std::string_view name, const Invocation& invocation) {
    const auto found =
        std::ranges::find(commands(), name, [](const Command& one) { return one.names.front(); });
    return found->run(invocation);
}

}  // namespace drover::agent::cli
