// The keys of an agent's configuration that are about DNS.
#pragma once

#include "agent/config/config.hpp"
#include "agent/config/config_block.hpp"

namespace drover::agent {

// Each throws a ConfigError. Naming a port or an address turns DNS on.
void read_dns_port(ConfigBlock& block, std::string_view key, DnsBlock& dns);
void read_dns_address(ConfigBlock& block, std::string_view key, DnsBlock& dns);
// After `ports` and `addresses`, so that `enabled = false` prevails.
void read_dns(ConfigBlock& root, DnsBlock& dns);

}  // namespace drover::agent
