// Applies the node's cpuset partition (cpuset.hpp) to containers, whose cgroups the runtime
// creates. A container with reserved cores gets an empty cgroup under `reserve`. Other containers
// get the cores of `share` copied into their own cgroup.
#pragma once

#include <optional>
#include <string>

#include "drivers/shared/container/container_process.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Creates and returns the task's cgroup directory in the partition. Returns an empty string if the
// node has no partition. Idempotent.
[[nodiscard]] std::string join_core_partition(const TaskSpec& spec);
// Releases the task's reserved cores. `folder` comes from join_core_partition(). Idempotent.
void leave_core_partition(const std::string& folder);

class SharedCores {
public:
    // Returns nullopt unless `folder` is the partition's `share` and the container's cgroup is
    // found.
    [[nodiscard]] static std::optional<SharedCores> of(const std::string& folder,
                                                       const std::string& container,
                                                       const ContainerProcess& process);
    // Restricts the container to the cores that are currently shared.
    void apply() const;

private:
    std::string share_, group_;
};

}  // namespace drover::drivers
