// Fetches and formats the reasons why a job is not as it should be.
#pragma once

#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Returns the job's causes as an array. Agents and servers before release 0.4.0 return an error.
[[nodiscard]] Result<schema::JsonValue> fetch_causes(ApiClient& api, const schema::JsonValue& job);

// Returns a line such as `task "web": exit 3, next try in 9 min (2 allocations)`.
[[nodiscard]] std::string cause_line(const schema::JsonValue& cause);

}  // namespace drover::agent::cli
