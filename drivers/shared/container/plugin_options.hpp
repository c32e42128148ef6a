// Reads the plugin options that all container drivers share.
#pragma once

#include "drivers/shared/container/container_builder.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

struct PluginOptions {
    ContainerOptions containers;
    ContainerPolicy policy;
};

[[nodiscard]] std::vector<DriverOption> common_plugin_options();
// Reads the shared options. The caller then reads its own options and calls reader.finish().
void read_plugin(ConfigReader& reader, const Config& options, PluginOptions& read);
// Parses a runtime address, and records an error for `key` if the text is invalid.
[[nodiscard]] RuntimeAddress address_in(ConfigReader& reader, std::string_view key,
                                        const std::string& text);

}  // namespace drover::drivers
