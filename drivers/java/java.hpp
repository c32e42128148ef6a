// Java programs, isolated as tasks of exec are where the agent may do that. The config block:
// class, class_path, jar_path, jvm_options, args, work_dir, pid_mode, ipc_mode, cap_add, cap_drop.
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

// From the plugin block of the agent's configuration.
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
    std::string program_;  // the virtual machine's; empty when this host has none
};

namespace java {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
