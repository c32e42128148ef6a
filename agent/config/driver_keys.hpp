// The keys of the agent's configuration that drivers declare: `plugin` blocks, and the `options` of
// the client block, where older configurations have the same settings.
#pragma once

#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/config/config_block.hpp"

namespace drover::agent {

// Keys without effect are added to `idle`.
void read_plugins(ConfigBlock& root, ClientBlock& client, std::vector<std::string>& idle);
void read_client_options(ConfigBlock& block, ClientBlock& client, std::vector<std::string>& idle);

}  // namespace drover::agent
