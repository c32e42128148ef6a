// Finds the node's host volume plugins, and calls them. All functions block.
#pragma once

#include <string>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent::volumes {

struct Directories {
    explicit Directories(const Config& config);
    std::string volumes, plugins;  // absolute
};

struct Created {
    std::string path;
    std::int64_t bytes{};
};

// Returns the node attributes that announce the plugins and the space for volumes.
[[nodiscard]] std::map<std::string, std::string> fingerprint(const Directories& directories);
[[nodiscard]] client::VolumePluginEnded run_plugin(const Directories& directories,
                                                   const client::RunVolumePlugin& call);

}  // namespace drover::agent::volumes
