// The java driver runs Java programs, isolated like exec tasks if the agent has the privileges. Its
// config keys are class, class_path, jar_path, jvm_options, args, work_dir, pid_mode, ipc_mode,
// cap_add and cap_drop.
#pragma once

#include <string>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/isolation_config.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct JavaOptions {
    IsolationOptions isolation{};
    ExecutorLaunch launch{};
};

// Parses the driver's plugin block of the agent configuration.
[[nodiscard]] Result<JavaOptions> java_options_of(const Config& options);

class Java : public ProcessDriver {
public:
    explicit Java(JavaOptions options);

    DriverFingerprint fingerprint() override;
    DriverCapabilities capabilities() const override;

protected:
    Result<void> describe(const TaskSpec& spec, TaskOrder& order) const override;
    Result<void> allow(const TaskOrder& order) const override;

private:
    void show_runtime();

    JavaOptions options_;
    bool isolates_ = false;
    std::string program_;  // path of `java`; empty if it is not installed
};

namespace java {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
