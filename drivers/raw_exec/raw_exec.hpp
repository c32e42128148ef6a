// Tasks as plain processes of the host, without isolation: each under an executor that outlives the
// agent. The config block: command, args, work_dir, oom_score_adj, denied_envvars.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/denied_users.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct RawExecOptions {
    bool enabled = false;
    std::vector<std::string> denied_envvars;  // globs: "AWS_*"
    DeniedUsers denied_users{};
    bool no_cgroups = false;  // nothing limits its tasks
    ExecutorLaunch launch{};
};

// From the plugin block of the agent's configuration.
[[nodiscard]] Result<RawExecOptions> raw_exec_options_of(const Config& options);

class RawExec : public ProcessDriver {
public:
    explicit RawExec(RawExecOptions options);

    DriverFingerprint fingerprint() override;
    DriverCapabilities capabilities() const override;

protected:
    Result<void> describe(const TaskSpec& spec, TaskOrder& order) const override;
    Result<void> allow(const TaskOrder& order) const override;

private:
    RawExecOptions options_;
};

namespace raw_exec {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
