// Registers the agent with the service manager of Windows. Both functions fail on other systems.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

// An empty folder means its default.
struct ServiceInstallation {
    std::string install_dir, config_dir, data_dir;
    bool replaces_service{};
};

// Both print their steps.
[[nodiscard]] Result<void> install_service(ServiceInstallation wanted);
[[nodiscard]] Result<void> uninstall_service();

}  // namespace drover::agent::cli
