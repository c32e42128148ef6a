// Virtual machines of QEMU. The emulator itself is isolated where the agent may do that: whatever
// an image or an argument names, it reaches the allocation's directory and the operator's images
// alone. The config block: image_path, emulator, machine_type, drive_interface, accelerator,
// graceful_shutdown, guest_agent, port_map, args.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/plugin/driver_kind.hpp"
#include "drivers/shared/process/process_driver.hpp"

namespace drover::drivers {

struct QemuOptions {
    std::vector<std::string> image_paths;
    std::vector<std::string> arguments_allowed;  // "-smp"; empty: all
    std::vector<std::string> emulators_allowed;  // empty: all whose names begin with "qemu-system-"
    ExecutorLaunch launch{};
};

// From the plugin block of the agent's configuration.
[[nodiscard]] Result<QemuOptions> qemu_options_of(const Config& options);

class Qemu : public ProcessDriver {
public:
    explicit Qemu(QemuOptions options);

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) override;
    // Refused: a process beside the emulator would not be in the machine.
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
