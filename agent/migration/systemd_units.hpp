// Reads and switches the systemd units of Nomad and Drover on this machine.
#pragma once

#include <optional>
#include <string>

#include "agent/config/config.hpp"

namespace drover::agent {

// Returns the unit's file followed by its drop-ins, or nothing if it is not installed.
[[nodiscard]] std::optional<std::string> unit_text(const std::string& name);

// Disables drover.service and enables nomad.service, if the former has taken this directory over.
// Returns whether it has.
[[nodiscard]] Result<bool> boot_with_nomad(const Config& undone);

}  // namespace drover::agent
