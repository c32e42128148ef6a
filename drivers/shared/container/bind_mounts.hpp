// Bind mounts whose source must exist: those of `mount` blocks and of `volume_mount`. The runtimes
// would create an empty folder for them, and the task would start without its data.
#pragma once

#include <optional>
#include <string>

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// An entry of HostConfig.Mounts, whose source Docker checks; none if an option has no form there.
[[nodiscard]] std::optional<ConfigValue> as_checked_mount(const ContainerBind& bind);
// Fails if the source is missing. A source that the agent may not look at passes.
[[nodiscard]] Result<void> check_bind_source(const ContainerBind& bind,
                                             const std::string& task_dir);

}  // namespace drover::drivers
