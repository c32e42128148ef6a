// Parses the settings that task_files.hpp declares.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// `block` is the `client` block.
void read_task_file_settings(ConfigBlock& block, ClientBlock& client,
                             std::vector<std::string>& ignored);

}  // namespace drover::agent
