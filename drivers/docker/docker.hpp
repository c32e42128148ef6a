// Tasks as containers of Docker.
#pragma once

#include "drivers/shared/container/plugin_options.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

// From the plugin block of the agent's configuration.
[[nodiscard]] Result<PluginOptions> docker_options_of(const Config& options);

class Docker : public ContainerDriver {
public:
    explicit Docker(PluginOptions options);

    DriverFingerprint fingerprint() override;

protected:
    Result<ContainerOrder> order_of(const TaskSpec& spec) const override;
    Result<void> enter_network(const TaskSpec& spec, ContainerOrder& order,
                               const std::string& folder) override;
    void remove_network_helpers(const TaskSpec& spec) override;

private:
    ContainerPolicy policy_;
};

namespace docker {
[[nodiscard]] DriverKind kind();
}

}  // namespace drover::drivers
