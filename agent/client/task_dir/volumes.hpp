// Resolves a task's `volume_mount` blocks to the node's host volumes and mounted CSI volumes.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/task_files.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"

namespace drover::agent {

// `index` is the allocation's index, which selects a per_alloc volume. `own_root` is true if the
// driver gives tasks their own file system.
[[nodiscard]] Result<std::vector<drivers::TaskMount>> mounts_of(
    const schema::Task& task, const schema::TaskGroup& group, const schema::Allocation& allocation,
    const std::string& index, const HostVolumes& volumes, bool own_root,
    const std::string& csi_dir);

}  // namespace drover::agent
