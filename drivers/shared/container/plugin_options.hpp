// What the plugin blocks of all container drivers have in common.
#pragma once

#include "drivers/shared/container/task_draft.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

struct PluginOptions {
    ContainerOptions containers;
    ContainerPolicy policy;
};

[[nodiscard]] std::vector<DriverOption> common_plugin_options();
// Reads them all; the caller reads its own beside them, and finishes the reader.
void read_plugin(ConfigReader& reader, const Config& options, PluginOptions& read);
// Refuses `key` where its text is no address.
[[nodiscard]] EngineAddress address_in(ConfigReader& reader, std::string_view key,
                                       const std::string& text);

}  // namespace drover::drivers
