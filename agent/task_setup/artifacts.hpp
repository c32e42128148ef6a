// The `artifact` blocks of a task: fetched once for an allocation, however often its task starts.
#pragma once

#include <functional>
#include <map>
#include <stop_token>
#include <string>

#include "agent/task_setup/artifact_store.hpp"
#include "drivers/alloc_dir.hpp"
#include "engine/schema/task.pb.h"
#include "tl/expected.hpp"

namespace drover::agent {

struct SetupFailure {
    std::string reason;
    bool recoverable{};  // worth another attempt under the restart policy
};

// `on_fetching` is called before the first one that is not there yet. Once `given_up`, nothing more
// is downloaded for the task, and that is a failure. `is_root` as for find_place().
[[nodiscard]] tl::expected<void, SetupFailure> fetch_artifacts(
    const schema::Task& task, const drivers::AllocDir& directory, bool is_root,
    ArtifactStore& store, const std::function<void()>& on_fetching,
    const std::stop_token& given_up = {});

// The task's secrets are a new tmpfs, as after a reboot: what was fetched into them is fetched
// again.
[[nodiscard]] Result<void> forget_artifacts_in_secrets(const schema::Task& task,
                                                       const drivers::AllocDir& directory,
                                                       bool is_root, const ArtifactRules& rules);

}  // namespace drover::agent
