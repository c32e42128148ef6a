// Pins the allocation paths that a container mounts while the container starts. Runtimes accept
// only path names, so a running task could swap a checked path for a symlink. Each checked path is
// therefore bind-mounted where no task can reach it, and the runtime is given that mount point.
#pragma once

#include <string>
#include <vector>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

class PinnedPaths {
public:
    // `folder` is the driver's private directory. Mounts that a killed agent left there are
    // removed.
    explicit PinnedPaths(std::string folder);
    ~PinnedPaths();
    PinnedPaths(const PinnedPaths&) = delete;
    PinnedPaths& operator=(const PinnedPaths&) = delete;

    // Returns the path to give the runtime for `path`, which is relative to the task directory and
    // must stay inside the allocation. A missing directory is created. If the runtime runs as the
    // agent's non-root user, a mount adds no safety and the resolved path is returned.
    [[nodiscard]] Result<std::string> hold(const std::string& task_dir, const std::string& path,
                                           bool engine_is_ours);

private:
    std::string folder_;
    std::vector<std::string> mounted_;
};

}  // namespace drover::drivers
