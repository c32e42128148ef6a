// Fetches and formats the reasons why a job is not as it should be.
#pragma once

#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Agents and servers before release 0.4.0 return an error.
[[nodiscard]] Result<Reply> fetch_job_view(ApiClient& api, const schema::JsonValue& job);
// Returns the view's causes, with the output of the checks that fail.
[[nodiscard]] schema::JsonValue::Array causes_in(ApiClient& api, const schema::JsonValue& view);
// Returns the job's causes as an array.
[[nodiscard]] Result<schema::JsonValue> fetch_causes(ApiClient& api, const schema::JsonValue& job);

// Returns a line such as `task "web": exit 3, next try in 9 min (2 allocations)`.
[[nodiscard]] std::string cause_line(const schema::JsonValue& cause);

// Returns the sections "Causes" and "Waits" of `job status`. A wait that says the same as its cause
// stands below that cause.
[[nodiscard]] std::string causes_and_waits(const schema::JsonValue::Array& causes,
                                           const schema::JsonValue& view,
                                           const std::string& region);

}  // namespace drover::agent::cli
