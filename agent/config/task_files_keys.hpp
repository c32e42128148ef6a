// Reads what file_rules.hpp holds.
#pragma once

#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/config/config_block.hpp"

namespace drover::agent {

// From the `client` block.
void read_file_rules(ConfigBlock& block, ClientBlock& client, std::vector<std::string>& idle);

}  // namespace drover::agent
