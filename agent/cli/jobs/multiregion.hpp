// Shows and follows a multiregion job in all of its regions.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Returns the regions of the job's multiregion block. The list is empty if the servers ignore the
// block, because no other region has joined.
[[nodiscard]] std::vector<std::string> regions_of(ApiClient& api, const schema::JsonValue& job);

// Returns a table with the job and its latest deployment in each region, or "" for other jobs.
[[nodiscard]] std::string region_table(ApiClient& api, const schema::JsonValue& job, bool verbose);

// Follows the job's deployments until all have ended or need an operator. The exit codes are those
// of monitor_evaluation().
[[nodiscard]] int monitor_regions(ApiClient& api, const schema::JsonValue& job, bool verbose);

}  // namespace drover::agent::cli
