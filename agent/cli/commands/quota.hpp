// The `quota` commands.
#pragma once

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

[[nodiscard]] std::vector<Command> quota_commands();

// Returns a table of the limits and their use, for which it asks each of the quota's regions.
[[nodiscard]] std::string quota_limits_text(ApiClient& api, const schema::JsonValue& quota);

}  // namespace drover::agent::cli
