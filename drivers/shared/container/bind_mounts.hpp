// Checks that the source of a `mount` or `volume_mount` bind exists. Container runtimes would
// otherwise create an empty directory, and the task would start without its data.
#pragma once

#include <optional>
#include <string>

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// Converts a bind to an entry of HostConfig.Mounts, whose source Docker checks. Returns nullopt if
// that format cannot express one of the bind's options.
[[nodiscard]] std::optional<ConfigValue> as_checked_mount(const ContainerBind& bind);
// Fails if the source is missing. A source that the agent has no permission to check is accepted.
[[nodiscard]] Result<void> check_bind_source(const ContainerBind& bind,
                                             const std::string& task_dir);

}  // namespace drover::drivers
