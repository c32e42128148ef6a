// Tasks as containers of Podman, with root or without.
#pragma once

#include "drivers/shared/container/plugin_options.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

// From the plugin block of the agent's configuration.
[[nodiscard]] Result<PluginOptions> podman_options_of(const Config& options);

class Podman : public ContainerDriver {
public:
    explicit Podman(PluginOptions options);

    DriverFingerprint fingerprint() override;

protected:
    Result<ContainerOrder> order_of(const TaskSpec& spec) const override;
    [[nodiscard]] std::string wait_path(const std::string& container) const override;

private:
    ContainerPolicy policy_;
};

namespace podman {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
