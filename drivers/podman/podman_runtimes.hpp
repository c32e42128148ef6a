// The podman driver. It has one Podman service per `socket` block, for example one per user, and
// forwards each call to the service that the task's config or handle names.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "drivers/podman/podman.hpp"

namespace drover::drivers {

inline constexpr const char* default_podman_runtime = "default";

class PodmanRuntimes : public Driver {
public:
    // `engines` must not be empty. A task that names no socket uses "default", or else the first.
    explicit PodmanRuntimes(std::vector<PluginOptions> engines);

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<std::optional<StartedTask>> attach(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<Recovered> recover(const TaskHandle& handle, ExitCallback on_exit) override;
    Result<void> stop(const TaskHandle& handle, const std::string& signal,
                      Duration kill_timeout) override;
    Result<void> signal(const TaskHandle& handle, const std::string& name) override;
    Result<void> destroy(const TaskHandle& handle) override;
    Result<TaskStatus> inspect(const TaskHandle& handle) override;
    Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle, const ExecCommand& command,
                                              ExecReceiver receiver) override;
    // The driver is healthy if any service is. Each service's attributes are under
    // "driver.podman.NAME".
    DriverFingerprint fingerprint() override;
    void serve_node(const std::string& id) override;
    [[nodiscard]] DriverCapabilities capabilities() const override;
    [[nodiscard]] Result<void> validate(const TaskSpec& spec) const override;

private:
    [[nodiscard]] Result<Podman*> named(const std::string& name) const;
    [[nodiscard]] Result<Podman*> runtime_of(const TaskSpec& spec) const;
    [[nodiscard]] Result<Podman*> runtime_of(const TaskHandle& handle) const;

    // the default service comes first
    std::vector<std::pair<std::string, std::unique_ptr<Podman>>> runtimes_;
};

}  // namespace drover::drivers
