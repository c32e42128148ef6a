// The options that all drivers have whose tasks are isolated: of the agent, and of a task.
#pragma once

#include <map>
#include <string>

#include "drivers/shared/executor/task_order.hpp"
#include "drivers/shared/isolation/capabilities.hpp"
#include "drivers/shared/isolation/isolation.hpp"
#include "drivers/shared/plugin/config.hpp"

namespace drover::drivers {

struct IsolationOptions {
    std::map<std::string, std::string> host_paths;  // by their place on the host
    CapabilitySet allowed = 0;
    bool sees_host_processes = false;
    bool shares_host_memory = false;
    bool pivots = true;
};

[[nodiscard]] const std::map<std::string, std::string>& usual_host_paths();
// Reads chroot_env, allow_caps, default_pid_mode and default_ipc_mode.
[[nodiscard]] IsolationOptions read_isolation_options(ConfigReader& plugin);
// As the task and the agent have it, without further powers.
[[nodiscard]] Isolation isolation_of(const TaskSpec& spec, const IsolationOptions& options);
// Reads pid_mode, ipc_mode, cap_add and cap_drop.
[[nodiscard]] Isolation read_isolation(ConfigReader& task, const TaskSpec& spec,
                                       const IsolationOptions& options);
// An isolated task runs as nobody unless it names a user, and finds programs at the usual places:
// it has nothing of the agent's environment.
void complete_isolated(TaskOrder& order);

}  // namespace drover::drivers
