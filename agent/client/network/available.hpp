// Determines which network modes this node can provide, from its CNI plugins and configuration
// files.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/blocks/networks.hpp"
#include "engine/base/time.hpp"

namespace drover::network {

struct AvailableNetworks {
    std::map<std::string, std::string> attributes;
    std::vector<std::string> modes;     // "bridge" or "cni/NAME"
    std::vector<std::string> problems;  // why an expected mode is unavailable
};

[[nodiscard]] AvailableNetworks find_available_networks(const NetworkOptions& options);

struct PluginVersions {
    std::map<std::string, std::string> attributes;  // "plugins.cni.version.bridge": "1.1.1", ...
    // The plugins that timed out or could not be started on a busy machine, each with its error.
    std::map<std::string, std::string> unanswered;
};

// Runs the named plugins, or all if `only` is empty. This may take as long as the timeout.
[[nodiscard]] PluginVersions ask_plugins(const std::string& plugin_path,
                                         const std::set<std::string>& only = {},
                                         Duration timeout = std::chrono::seconds{5});

// Extracts the version from a plugin's self-description. Some distributions build plugins without a
// version; the newest supported CNI protocol version is then returned.
[[nodiscard]] std::string version_in(std::string_view description);

}  // namespace drover::network
