// Reads the plugin and task options that all isolating drivers share.
#pragma once

#include <map>
#include <string>

#include "drivers/shared/executor/task_order.hpp"
#include "drivers/shared/isolation/capabilities.hpp"
#include "drivers/shared/isolation/isolation.hpp"
#include "drivers/shared/plugin/config.hpp"

namespace drover::drivers {

struct IsolationOptions {
    std::map<std::string, std::string> host_paths;  // host path -> path in the task
    CapabilitySet allowed = 0;
    bool sees_host_processes = false;
    bool shares_host_memory = false;
    bool pivots = true;
};

[[nodiscard]] const std::map<std::string, std::string>& default_host_paths();
// Reads chroot_env, allow_caps, default_pid_mode and default_ipc_mode.
[[nodiscard]] IsolationOptions read_isolation_options(ConfigReader& plugin);
// Builds the isolation settings from the task and plugin options, without any capabilities.
[[nodiscard]] Isolation isolation_of(const TaskSpec& spec, const IsolationOptions& options);
// Reads pid_mode, ipc_mode, cap_add and cap_drop.
[[nodiscard]] Isolation read_isolation(ConfigReader& task, const TaskSpec& spec,
                                       const IsolationOptions& options);
// Sets the defaults of an isolated task: the user "nobody", and a standard PATH, since the task
// does not inherit the agent's environment.
void complete_isolated(TaskOrder& order);

}  // namespace drover::drivers
