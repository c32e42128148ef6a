// The driver "podman" of a node: one engine for each socket of its plugin block, such as one for
// each user. It passes every call to the engine that the task's config or its handle names.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "drivers/podman/podman.hpp"

namespace drover::drivers {

inline constexpr const char* default_podman_engine = "default";

class PodmanEngines : public Driver {
public:
    // `engines` holds at least one. A task that names none runs on "default", or else on the first.
    explicit PodmanEngines(std::vector<PluginOptions> engines);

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
    // The driver is healthy while any engine is. Each has attributes below "driver.podman.NAME".
    DriverFingerprint fingerprint() override;
    void serve_node(const std::string& id) override;
    [[nodiscard]] DriverCapabilities capabilities() const override;
    [[nodiscard]] Result<void> validate(const TaskSpec& spec) const override;

private:
    [[nodiscard]] Result<Podman*> named(const std::string& name) const;
    [[nodiscard]] Result<Podman*> engine_of(const TaskSpec& spec) const;
    [[nodiscard]] Result<Podman*> engine_of(const TaskHandle& handle) const;

    std::vector<std::pair<std::string, std::unique_ptr<Podman>>> engines_;  // the default first
};

}  // namespace drover::drivers
