// The exec driver runs tasks as isolated processes, with their own root, PID and IPC namespaces and
// limited capabilities. Its config keys are command, args, work_dir, pid_mode, ipc_mode, cap_add
// and cap_drop.
#pragma once

#include <mutex>
#include <optional>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/denied_users.hpp"
#include "drivers/shared/process/isolation_config.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct ExecOptions {
    IsolationOptions isolation{};
    DeniedUsers denied_users{};
    ExecutorLaunch launch{};
};

// Parses the driver's plugin block of the agent configuration.
[[nodiscard]] Result<ExecOptions> exec_options_of(const Config& options);

class Exec : public ProcessDriver {
public:
    explicit Exec(ExecOptions options);

    DriverFingerprint fingerprint() override;
    DriverCapabilities capabilities() const override;

protected:
    Result<void> describe(const TaskSpec& spec, TaskOrder& order) const override;
    Result<void> allow(const TaskOrder& order) const override;

private:
    ExecOptions options_;
};

namespace exec {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
