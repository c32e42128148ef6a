// Makes containers take part in the node's core partition (core_partition.hpp), although the
// runtime makes their control groups. A container with cores of its own gets an empty group below
// `reserve`; the others get the cores of `share` copied into their own group.
#pragma once

#include <optional>
#include <string>

#include "drivers/shared/container/container_process.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Returns the task's folder in the partition, which it makes; empty if the node has no partition.
// Idempotent.
[[nodiscard]] std::string join_core_partition(const TaskSpec& spec);
// Takes that folder, and gives the task's own cores back. Idempotent.
void leave_core_partition(const std::string& folder);

class SharedCores {
public:
    // Returns none unless `folder` is the partition's `share` and the container's group is found.
    [[nodiscard]] static std::optional<SharedCores> of(const std::string& folder,
                                                       const std::string& container,
                                                       const ContainerProcess& process);
    // Restricts the container to the cores that are shared now.
    void apply() const;

private:
    std::string share_, group_;
};

}  // namespace drover::drivers
