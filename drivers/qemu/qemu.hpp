// The qemu driver runs tasks as virtual machines. If the agent has the privileges, the emulator is
// isolated too, so an image or argument can reach only the allocation directory and image_paths.
// The config keys are image_path, emulator, machine_type, drive_interface, accelerator,
// graceful_shutdown, guest_agent, port_map and args.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct QemuOptions {
    std::vector<std::string> image_paths;
    std::vector<std::string> arguments_allowed;  // flags such as "-smp"; empty allows all
    // empty allows all names that start with "qemu-system-"
    std::vector<std::string> emulators_allowed;
    ExecutorLaunch launch{};
};

// Parses the driver's plugin block of the agent configuration.
[[nodiscard]] Result<QemuOptions> qemu_options_of(const Config& options);

class Qemu : public ProcessDriver {
public:
    explicit Qemu(QemuOptions options);

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) override;
    // Always fails, because a process next to the emulator would not run inside the guest.
    Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle, const ExecCommand& command,
                                              ExecReceiver receiver) override;
    DriverFingerprint fingerprint() override;
    DriverCapabilities capabilities() const override;

protected:
    Result<void> describe(const TaskSpec& spec, TaskOrder& order) const override;
    Result<void> allow(const TaskOrder& order) const override;

private:
    [[nodiscard]] std::vector<std::string> emulators() const;
    [[nodiscard]] Result<void> check_image(const TaskSpec& spec) const;
    void isolate(const TaskSpec& spec, TaskOrder& order) const;

    QemuOptions options_;
    bool isolates_ = false;
};

namespace qemu {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
