// Writes the files that Drover keeps beside a running task, for one that Nomad has started.
#pragma once

#include "agent/config/config.hpp"
#include "engine/client/boundary.hpp"
#include "engine/migration/nomad_node.hpp"

namespace drover::agent {

// `start` describes the task as if Drover had started it.
[[nodiscard]] Result<void> adopt_task_files(const Config& config, const client::StartTask& start,
                                            const migration::NomadTask& task,
                                            const std::string& node_secret);
// Reserves the folders in which drivers keep what they trust. Nomad lets a task create any name
// there.
[[nodiscard]] Result<void> protect_task_folder(const std::string& folder);

}  // namespace drover::agent
