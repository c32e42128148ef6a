// Implements a task's `artifact` blocks. Each artifact is downloaded once per allocation, however
// often the task restarts.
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

// Tracks which artifact a task start is processing.
struct ArtifactProgress {
    int next = 0;
    Fetched arrived{};  // the finished download of artifact `next`
};

// Moves the finished download to its destination, and returns the next download that the task
// needs, if any. For `is_root`, see resolve_safe_path().
[[nodiscard]] tl::expected<std::optional<DownloadRequest>, SetupFailure> advance_artifacts(
    const schema::Task& task, const drivers::AllocDir& directory, bool is_root,
    const ArtifactRules& rules, ArtifactProgress& progress);

// Marks the artifacts in the task's secrets directory as not downloaded. Call this after mounting a
// new tmpfs there, as after a reboot.
[[nodiscard]] Result<void> forget_artifacts_in_secrets(const schema::Task& task,
                                                       const drivers::AllocDir& directory,
                                                       bool is_root, const ArtifactRules& rules);

// Keeps a restart of an adopted task from downloading its artifacts again.
[[nodiscard]] Result<void> note_all_artifacts(const drivers::AllocDir& directory,
                                              const std::string& task);

}  // namespace drover::agent
