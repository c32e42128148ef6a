// The commands by noun: each file has what its commands do and how they are called. Beside them the
// flags that many commands take.
#pragma once

#include <vector>

#include "agent/cli/command.hpp"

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
[[nodiscard]] std::vector<Command> node_pool_commands();
[[nodiscard]] std::vector<Command> operator_fsck_commands();
[[nodiscard]] std::vector<Command> operator_raft_commands();
[[nodiscard]] std::vector<Command> operator_raft_recover_commands();
[[nodiscard]] std::vector<Command> operator_raft_log_commands();
[[nodiscard]] std::vector<Command> operator_scheduler_commands();
[[nodiscard]] std::vector<Command> operator_snapshot_commands();
[[nodiscard]] std::vector<Command> operator_upgrade_commands();
[[nodiscard]] std::vector<Command> agent_look_commands();
[[nodiscard]] std::vector<Command> fmt_commands();
[[nodiscard]] std::vector<Command> job_restart_commands();
[[nodiscard]] std::vector<Command> node_meta_commands();
[[nodiscard]] std::vector<Command> operator_api_commands();
[[nodiscard]] std::vector<Command> operator_autopilot_commands();
[[nodiscard]] std::vector<Command> operator_debug_commands();
[[nodiscard]] std::vector<Command> volume_commands();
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

inline constexpr FlagSpec json_flag{"json", false, "print the API's JSON"};
inline constexpr FlagSpec template_flag{"t", true, "print that JSON through a Go template"};
inline constexpr FlagSpec verbose_flag{"verbose", false, "print whole ids and more details"};
inline constexpr FlagSpec detach_flag{"detach", false,
                                      "print the evaluation's id and return without waiting"};
inline constexpr FlagSpec ui_flag{"ui", false, ""};
inline constexpr FlagSpec yes_flag{"yes", false, "do not ask"};
inline constexpr FlagSpec json_file_flag{"json", false, "the file is JSON, as the API takes it"};
inline constexpr FlagSpec no_shutdown_delay_flag{"no-shutdown-delay", false,
                                                 "stop the tasks without their shutdown_delay"};
inline constexpr FlagSpec this_node_flag{"self", false, "the node of the agent that is asked"};
inline constexpr FlagSpec earlier_jobs_flag{"all", false,
                                            "include those of earlier jobs of the same name"};
inline constexpr FlagSpec for_job_flag{
    "job", false, "take the first argument for a job, and one of its allocations"};
inline constexpr FlagSpec of_group_flag{"group", true, "with -job: one of this group"};
inline constexpr FlagSpec group_flag{"group", true, "promote only this group; repeatable"};

// Exit codes of commands that follow what they began.
inline constexpr std::string_view placement_exits = "0 done, 1 error, 2 placed only in part";
inline constexpr std::string_view rollout_exits =
    "0 done, 1 error, 2 placed only in part or the deployment failed";

// Of `job status`, and of `status`, which may come to the same.
[[nodiscard]] std::vector<FlagSpec> job_status_flags();

// ---- promotions, of a deployment or of a job's newest one

inline constexpr std::string_view promotion_help =
    "The canaries must be healthy. The rest of the group is replaced after that.";
[[nodiscard]] bool waits_for_promotion(const schema::JsonValue& group);
int promote_deployment(const Invocation& invocation, const std::string& id);

}  // namespace drover::agent::cli
