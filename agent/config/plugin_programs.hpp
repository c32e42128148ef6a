// Matches the `plugin` blocks with the programs in plugin_dir.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/config/config.hpp"

namespace drover::agent {

struct PluginPrograms {
    std::map<std::string, std::string> paths;  // by the block's name
    // One for each program that lacks a block, and for each block that lacks a program.
    std::vector<std::string> warnings;
};

[[nodiscard]] PluginPrograms find_plugin_programs(const Config& config);

}  // namespace drover::agent
