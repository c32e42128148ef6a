// Runs tasks as containers of one Podman service, rootful or rootless.
#pragma once

#include "drivers/shared/container/plugin_options.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

// Parses the driver's plugin block of the agent configuration.
[[nodiscard]] Result<PluginOptions> podman_options_of(const Config& options);

class Podman : public ContainerDriver {
public:
    explicit Podman(PluginOptions options);

    DriverFingerprint fingerprint() override;

protected:
    Result<ContainerSpec> order_of(const TaskSpec& spec) const override;
    [[nodiscard]] std::string wait_path(const std::string& container) const override;

private:
    ContainerPolicy policy_;
};

namespace podman {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
