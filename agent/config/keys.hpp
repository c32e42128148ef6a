// Every key of an agent's configuration: what it is called, where it stands, what may stand there.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/config/config_block.hpp"

namespace drover::agent {

// Those that are set and do nothing are added to `idle`. Throws a ConfigError.
void read_configuration(ConfigBlock& root, Config& config, std::vector<std::string>& idle);

// Each key that read_configuration asks for, in the order in which it does. The manual is held to
// it.
[[nodiscard]] std::vector<KnownKey> known_keys();
// Whether a key without effect is one that only Nomad Enterprise has.
[[nodiscard]] bool is_enterprise_key(std::string_view path);

}  // namespace drover::agent
