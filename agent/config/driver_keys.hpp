// Parses the settings that drivers declare: `plugin` blocks, and the client block's `options`,
// where older configurations have the same settings.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// Keys that have no effect are added to `ignored`.
void read_plugins(ConfigBlock& root, ClientBlock& client, std::vector<std::string>& ignored);
void read_client_options(ConfigBlock& block, ClientBlock& client,
                         std::vector<std::string>& ignored);

}  // namespace drover::agent
