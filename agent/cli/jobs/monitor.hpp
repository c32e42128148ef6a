// Following an evaluation, and the deployment that came of it, until they end.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

struct MonitorOptions {
    bool verbose{};
    bool deployment{true};  // follow the deployment too
    // Stay for a few seconds while this allocation stops, to print its wait. Empty selects all.
    std::optional<std::string> stopping{};
};

// Exit code: 0 complete and healthy; 1 could not be followed; 2 placed only in part, blocked, or
// the deployment failed.
[[nodiscard]] int monitor_evaluation(ApiClient& api, const std::string& id,
                                     const MonitorOptions& options);

// The same for a deployment alone.
[[nodiscard]] int monitor_deployment(ApiClient& api, const std::string& id, bool verbose);

// Why a group could not be placed: the numbers of an allocation metric, one line each.
[[nodiscard]] std::string placement_metrics(const schema::JsonValue& metrics,
                                            const std::string& prefix);

// A job that runs on all nodes has no failed placement where there is no node for it.
[[nodiscard]] inline bool runs_on_all_nodes(const std::string& job_type) {
    return job_type == "system" || job_type == "sysbatch";
}
inline constexpr const char* no_node_for_job =
    "No ready node is in the datacenters and the node pool of this job";

}  // namespace drover::agent::cli
