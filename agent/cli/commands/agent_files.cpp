#include "agent/cli/commands/agent_files.hpp"

#include "agent/config/beside_nomad.hpp"

namespace drover::agent::cli {

Result<Config> merged_config(const std::vector<std::string>& paths) {
    Config config;
    for (const std::string& path : paths) {
        if (auto merged = merge_path(config, path); !merged) return tl::unexpected{merged.error()};
    }
    return config;
}

Result<Config> config_of_stopped_agent(const Invocation& invocation) {
    auto config = merged_config(invocation.flags.values("config"));
    if (!config) return config;
    if (const std::string* const folder = invocation.flags.value("data-dir"))
        config->data_dir = *folder;
    if (config->data_dir.empty())
        return fail(Errc::invalid_argument, "name the agent's data_dir with -config or -data-dir");
    place_beside_nomad(*config);
    return config;
}

}  // namespace drover::agent::cli
