// Declares the flags of `drover agent` that map directly to configuration keys, and the Nomad flags
// that Drover ignores or rejects.
#pragma once

#include <vector>

#include "agent/cli/flags.hpp"
#include "agent/config/config.hpp"

namespace drover::agent::cli {

[[nodiscard]] std::vector<FlagSpec> key_flags();
// Merges these flags like one more configuration file, so they get the same validation as the keys.
[[nodiscard]] Result<void> apply_key_flags(Config& config, const Flags& flags);

}  // namespace drover::agent::cli
