// Secret providers that are programs, by Nomad's convention: they are called with `fingerprint` or
// `fetch PATH`, and print JSON. All calls block.
#pragma once

#include <map>
#include <string>

#include "agent/client/templates/task_secrets.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

struct SecretPlugins {
    std::string directory;
    // The variables that a job may set. Without this list, it may set all that load no code.
    std::optional<std::vector<std::string>> allowed_env;
};

[[nodiscard]] SecretPlugins secret_plugins_of(const Config& config);

// Returns a node attribute for each provider, also for the built-in ones.
[[nodiscard]] std::map<std::string, std::string> fingerprint_secret_providers(const Config& config);

// Fetches the blocks that name a plugin, and adds providers that return the results. `variables`
// tell the plugin who asks, and a job cannot override them.
[[nodiscard]] Result<void> fetch_plugin_secrets(const SecretPlugins& plugins,
                                                const std::vector<schema::Secret>& blocks,
                                                const std::map<std::string, std::string>& variables,
                                                TemplateSources& sources);

}  // namespace drover::agent
