// Parses an agent's configuration. It defines the name, the block and the valid values of every
// key.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// Keys that are set but have no effect are added to `ignored`. Throws a ConfigError.
void read_configuration(ConfigBlock& root, Config& config, std::vector<std::string>& ignored);

// Lists every key that read_configuration() reads, in that order. A test compares the manual with
// this list.
[[nodiscard]] std::vector<KnownKey> known_keys();
// Whether an ignored key exists only in Nomad Enterprise.
[[nodiscard]] bool is_enterprise_key(std::string_view path);

}  // namespace drover::agent
