// Gathers the findings of `operator migrate`. It only reads from the cluster.
#pragma once

#include "agent/cli/command.hpp"
#include "engine/migration/findings.hpp"

namespace drover::agent::cli {

// For a Nomad cluster. The arguments are the configurations of its agents.
[[nodiscard]] Result<migration::Findings> review_before_move(const Invocation& invocation);
// For the Drover cluster that is held.
[[nodiscard]] Result<migration::Findings> review_before_release(ApiClient& api);

}  // namespace drover::agent::cli
