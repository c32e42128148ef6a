#include "agent/config/plugin_programs.hpp"

#include <filesystem>

#include "engine/base/quoted.hpp"

namespace drover::agent {

PluginPrograms find_plugin_programs(const Config& config) {
    const std::string directory =
        config.client.plugin_dir.empty() ? config.data_dir + "/plugins" : config.client.plugin_dir;
    PluginPrograms found;
    std::error_code error;
    for (std::filesystem::directory_iterator file{directory, error}, end; file != end;
         file.increment(error)) {
        const std::string name = file->path().filename().string();
        if (config.client.plugins.contains(name)) {
            found.paths[name] = std::filesystem::absolute(file->path(), error).string();
        } else if (file->is_regular_file(error)) {
            found.warnings.push_back(file->path().string() +
                                     " is not loaded; to load it, add the block plugin " +
                                     drover::quoted(name) + " {}");
        }
    }
    for (const auto& [name, block] : config.client.plugins) {
        if (found.paths.contains(name) || (block.is_built_in && block.args.empty())) continue;
        found.warnings.push_back("plugin " + drover::quoted(name) +
                                 (block.is_built_in ? ": args" : "") + " has no effect, because " +
                                 directory + " has no program of that name");
    }
    return found;
}

}  // namespace drover::agent
