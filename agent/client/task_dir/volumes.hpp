// The `volume_mount` blocks of a task: folders of this machine, as its configuration names them.
#pragma once

#include <string>
#include <vector>

#include "agent/config/task_files.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/job.pb.h"

namespace drover::agent {

// `index`: the allocation's, for volumes that are there once for each. `own_root`: whether the
// driver shows its tasks other files than the machine's.
[[nodiscard]] Result<std::vector<drivers::TaskMount>> mounts_of(const schema::Task& task,
                                                                const schema::TaskGroup& group,
                                                                const std::string& index,
                                                                const HostVolumes& volumes,
                                                                bool own_root);

}  // namespace drover::agent
