// Folders of an allocation that a container is to see, held for as long as it takes to start it.
// Engines take names only, and a task that runs already could put a link to anywhere under a name
// after it was checked. So what was found is mounted where no task gets, and that place is named.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

class HeldPlaces {
public:
    // `folder` is the driver's own. What an agent that was killed has left mounted there goes.
    explicit HeldPlaces(std::string folder);
    ~HeldPlaces();
    HeldPlaces(const HeldPlaces&) = delete;
    HeldPlaces& operator=(const HeldPlaces&) = delete;

    // The name for the engine of `path`, which is relative to the task's directory and may lead
    // into the rest of the allocation. A missing folder is made. Where the engine has no more
    // rights than the agent, nothing is gained by a mount, and the place has its own name.
    [[nodiscard]] Result<std::string> hold(const std::string& task_dir, const std::string& path,
                                           bool engine_is_ours);

private:
    std::string folder_;
    std::vector<std::string> mounted_;
};

}  // namespace drover::drivers
