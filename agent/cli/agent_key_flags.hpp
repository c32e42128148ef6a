// Flags of `drover agent` that are another way to write a key of its configuration, and Nomad's
// flags that have no effect here or are refused.
#pragma once

#include <vector>

#include "agent/cli/flags.hpp"
#include "agent/config/config.hpp"

namespace drover::agent::cli {

[[nodiscard]] std::vector<FlagSpec> key_flags();
// They are read like one more file, so they are checked as their keys are.
[[nodiscard]] Result<void> apply_key_flags(Config& config, const Flags& flags);

}  // namespace drover::agent::cli
