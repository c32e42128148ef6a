// Declares the command table of each file in this directory, and the flags that commands share.
#pragma once

#include <vector>

#include "agent/cli/command.hpp"

namespace drover::schema {
class CsiVolume;
}

namespace drover::agent::cli {

[[nodiscard]] std::vector<Command> agent_commands();
[[nodiscard]] std::vector<Command> alloc_commands();
[[nodiscard]] std::vector<Command> config_commands();
[[nodiscard]] std::vector<Command> deployment_commands();
[[nodiscard]] std::vector<Command> eval_commands();
[[nodiscard]] std::vector<Command> job_run_commands();
[[nodiscard]] std::vector<Command> job_status_commands();
[[nodiscard]] std::vector<Command> job_look_commands();
[[nodiscard]] std::vector<Command> job_change_commands();
[[nodiscard]] std::vector<Command> job_launch_commands();
[[nodiscard]] std::vector<Command> job_action_commands();
[[nodiscard]] std::vector<Command> namespace_commands();
[[nodiscard]] std::vector<Command> node_status_commands();
[[nodiscard]] std::vector<Command> node_change_commands();
[[nodiscard]] std::vector<Command> node_stop_tasks_commands();
[[nodiscard]] std::vector<Command> node_pool_commands();
[[nodiscard]] std::vector<Command> operator_fsck_commands();
[[nodiscard]] std::vector<Command> operator_raft_commands();
[[nodiscard]] std::vector<Command> operator_raft_recover_commands();
[[nodiscard]] std::vector<Command> operator_raft_log_commands();
[[nodiscard]] std::vector<Command> operator_scheduler_commands();
[[nodiscard]] std::vector<Command> operator_snapshot_commands();
[[nodiscard]] std::vector<Command> operator_migrate_commands();
[[nodiscard]] std::vector<Command> operator_upgrade_commands();
[[nodiscard]] std::vector<Command> operator_region_commands();
[[nodiscard]] std::vector<Command> operator_rebalance_commands();
[[nodiscard]] std::vector<Command> operator_waits_commands();
[[nodiscard]] std::vector<Command> operator_simulate_commands();
[[nodiscard]] std::vector<Command> operator_flight_recorder_commands();
[[nodiscard]] std::vector<Command> agent_look_commands();
[[nodiscard]] std::vector<Command> fmt_commands();
[[nodiscard]] std::vector<Command> job_restart_commands();
[[nodiscard]] std::vector<Command> node_meta_commands();
[[nodiscard]] std::vector<Command> operator_api_commands();
[[nodiscard]] std::vector<Command> operator_autopilot_commands();
[[nodiscard]] std::vector<Command> operator_debug_commands();
[[nodiscard]] std::vector<Command> volume_commands();
[[nodiscard]] std::vector<Command> host_volume_commands();
int show_host_volume(const Invocation& invocation, const schema::JsonValue& stub);
[[nodiscard]] std::vector<Command> csi_volume_commands();
int show_csi_volume(const Invocation& invocation, const schema::JsonValue& stub);
int show_csi_plugin(const Invocation& invocation, const schema::JsonValue& stub);
int put_csi_volume(const Invocation& invocation, const schema::CsiVolume& volume, bool creates);
int delete_csi_volume(const Invocation& invocation);
[[nodiscard]] std::vector<Command> scaling_commands();
[[nodiscard]] std::vector<Command> server_commands();
[[nodiscard]] std::vector<Command> service_commands();
[[nodiscard]] std::vector<Command> status_commands();
[[nodiscard]] std::vector<Command> system_commands();
[[nodiscard]] std::vector<Command> acl_token_commands();
[[nodiscard]] std::vector<Command> acl_policy_commands();
[[nodiscard]] std::vector<Command> acl_role_commands();
[[nodiscard]] std::vector<Command> acl_auth_method_commands();
[[nodiscard]] std::vector<Command> acl_binding_rule_commands();
[[nodiscard]] std::vector<Command> login_commands();
[[nodiscard]] std::vector<Command> var_commands();
[[nodiscard]] std::vector<Command> var_lock_commands();
[[nodiscard]] std::vector<Command> operator_root_keyring_commands();
[[nodiscard]] std::vector<Command> operator_gossip_keyring_commands();
[[nodiscard]] std::vector<Command> node_identity_commands();
[[nodiscard]] std::vector<Command> tls_commands();
[[nodiscard]] std::vector<Command> windows_commands();

inline constexpr FlagSpec json_flag{"json", false, "print the result as JSON"};
inline constexpr FlagSpec template_flag{"t", true, "format the result with this Go template"};
inline constexpr FlagSpec verbose_flag{"verbose", false, "print full IDs and more details"};
inline constexpr FlagSpec filter_flag{"filter", true,
                                      "list only the results that match this filter expression"};
inline constexpr FlagSpec per_page_flag{"per-page", true, "maximum number of results per page"};
inline constexpr FlagSpec page_token_flag{"page-token", true,
                                          "pagination token that the previous page printed"};
inline constexpr FlagSpec detach_flag{"detach", false,
                                      "print the evaluation ID and return without waiting"};
inline constexpr FlagSpec ui_flag{"ui", false, "also open the web UI in a browser"};

int job_rolling_restart(const Invocation& invocation);
inline constexpr FlagSpec yes_flag{"yes", false, "do not ask for confirmation"};
inline constexpr FlagSpec json_file_flag{"json", false,
                                         "parse the file as JSON in the API's format"};
inline constexpr FlagSpec no_shutdown_delay_flag{
    "no-shutdown-delay", false, "stop the tasks without waiting for their shutdown_delay"};
inline constexpr FlagSpec this_node_flag{"self", false, "use the node of the agent at -address"};
inline constexpr FlagSpec earlier_jobs_flag{"all", false,
                                            "include results from earlier jobs with the same name"};
inline constexpr FlagSpec for_job_flag{
    "job", false, "treat the first argument as a job ID, and use one of the job's allocations"};
inline constexpr FlagSpec of_group_flag{"group", true,
                                        "with -job: use an allocation of this group"};
inline constexpr FlagSpec group_flag{"group", true, "promote only this group; repeatable"};

[[nodiscard]] inline std::vector<FlagSpec> paged_list_flags() {
    return {json_flag, template_flag, filter_flag, per_page_flag, page_token_flag};
}

// Help texts for the exit codes of commands that monitor an evaluation or a deployment.
inline constexpr std::string_view placement_exits =
    "0 success, 1 error, 2 some allocations could not be placed";
inline constexpr std::string_view rollout_exits =
    "0 success, 1 error, 2 some allocations could not be placed or the deployment failed";

// Returns the flags of `job status`. `status` takes them too, because it may run `job status`.
[[nodiscard]] std::vector<FlagSpec> job_status_flags();

// ---- shared by `deployment promote` and `job promote`

inline constexpr std::string_view promotion_help =
    "The canaries must be healthy. After the promotion, the deployment replaces the group's "
    "remaining allocations.";
[[nodiscard]] bool waits_for_promotion(const schema::JsonValue& group);
int promote_deployment(const Invocation& invocation, const schema::JsonValue& deployment);

}  // namespace drover::agent::cli
