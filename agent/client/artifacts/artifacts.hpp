// The `artifact` blocks of a task: fetched once for an allocation, however often its task starts.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/client/artifacts/cache.hpp"
#include "agent/client/task_dir/hook.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/schema/task.pb.h"
#include "tl/expected.hpp"

namespace drover::agent {

// How far a start has come with the artifacts of its task.
struct ArtifactProgress {
    int next = 0;
    Fetched arrived{};  // the download of that one
};

// Puts what has arrived in its place, and returns the next download that the task needs, if any.
// `is_root` as for find_place().
[[nodiscard]] tl::expected<std::optional<DownloadRequest>, SetupFailure> advance_artifacts(
    const schema::Task& task, const drivers::AllocDir& directory, bool is_root,
    const ArtifactRules& rules, ArtifactProgress& progress);

// The task's secrets are a new tmpfs, as after a reboot: what was fetched into them is fetched
// again.
[[nodiscard]] Result<void> forget_artifacts_in_secrets(const schema::Task& task,
                                                       const drivers::AllocDir& directory,
                                                       bool is_root, const ArtifactRules& rules);

}  // namespace drover::agent
