// The raw_exec driver runs tasks as host processes without isolation, each under an executor that
// outlives the agent. Its config keys are command, args, work_dir, oom_score_adj and
// denied_envvars.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/denied_users.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct RawExecOptions {
    bool enabled = false;
    std::vector<std::string> denied_envvars;  // glob patterns, such as "AWS_*"
    DeniedUsers denied_users{};
    bool no_cgroups = false;  // run tasks without cgroups, and so without limits
    ExecutorLaunch launch{};
};

// Parses the driver's plugin block of the agent configuration.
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
