// The docker driver runs tasks as Docker containers.
#pragma once

#include "drivers/shared/container/plugin_options.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

// Parses the driver's plugin block of the agent configuration.
[[nodiscard]] Result<PluginOptions> docker_options_of(const Config& options);

class Docker : public ContainerDriver {
public:
    explicit Docker(PluginOptions options);

    DriverFingerprint fingerprint() override;

protected:
    Result<ContainerSpec> order_of(const TaskSpec& spec) const override;
    Result<void> enter_network(const TaskSpec& spec, ContainerSpec& order,
                               const std::string& folder) override;
    void remove_network_helpers(const TaskSpec& spec) override;

private:
    ContainerPolicy policy_;
};

namespace docker {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
