// What networks this node can give to allocations, read from its folders of plugins and lists.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/networks.hpp"
#include "engine/base/time.hpp"

namespace drover::network {

struct Offers {
    std::map<std::string, std::string> attributes;
    std::vector<std::string> modes;     // bridge, cni/NAME
    std::vector<std::string> problems;  // why something is not offered that might be
};

[[nodiscard]] Offers find_offers(const NetworkOptions& options);

struct PluginVersions {
    std::map<std::string, std::string> attributes;  // "plugins.cni.version.bridge": "1.1.1", ...
    // The plugins that timed out or could not be started on a busy machine, each with its error.
    std::map<std::string, std::string> unanswered;
};

// Runs the named plugins, or all if `only` is empty. This may take as long as the timeout.
[[nodiscard]] PluginVersions ask_plugins(const std::string& plugin_path,
                                         const std::set<std::string>& only = {},
                                         Duration timeout = std::chrono::seconds{5});

// In what a plugin says of itself. Distributions build some that do not know their version: then
// the newest protocol that it speaks.
[[nodiscard]] std::string version_in(std::string_view description);

}  // namespace drover::network
