// Puts the programs and the first configuration of the Windows service in place.
#pragma once

#include <string>

#include "agent/cli/windows_service.hpp"

namespace drover::agent::cli {

// Fills in the defaults, and makes the folders absolute.
void complete_folders(ServiceInstallation& wanted);
[[nodiscard]] bool has_configuration(const ServiceInstallation& wanted);
// An existing configuration stays as it is.
[[nodiscard]] Result<void> write_configuration(const ServiceInstallation& wanted);
// Copies this program, `sim` and the time zones.
[[nodiscard]] Result<void> copy_programs(const std::string& install_dir);

}  // namespace drover::agent::cli
