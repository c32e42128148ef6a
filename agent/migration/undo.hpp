// Takes a machine back to the state before its takeover.
#pragma once

#include <string>

#include "agent/config/config.hpp"

namespace drover::agent {

// Ends the processes that Drover has started, and sets its state aside. Returns where that is now.
// After the release, this is refused unless it `is_forced`.
[[nodiscard]] Result<std::string> undo_takeover(const Config& config, bool is_forced);

// A configuration file outlives an undo, so only a command line `is_explicit` enough to take the
// same directory over again.
[[nodiscard]] Result<void> confirm_takeover(const Config& config, bool is_explicit);

}  // namespace drover::agent
