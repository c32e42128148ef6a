// Compares the systemd unit of Nomad with that of Drover.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/migration/findings.hpp"

namespace drover::migration {

// Each text is a unit file, followed by its drop-ins. `own` is empty if Drover is not installed.
[[nodiscard]] Findings compare_units(const std::string& name, std::string_view nomad,
                                     const std::optional<std::string>& own);

}  // namespace drover::migration
