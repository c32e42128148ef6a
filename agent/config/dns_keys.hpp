// Parses the DNS settings of an agent's configuration.
#pragma once

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// These functions throw a ConfigError. Setting a port or an address enables DNS.
void read_dns_port(ConfigBlock& block, std::string_view key, DnsBlock& dns);
void read_dns_address(ConfigBlock& block, std::string_view key, DnsBlock& dns);
// Call this after reading `ports` and `addresses`, so that `enabled = false` takes precedence.
void read_dns(ConfigBlock& root, DnsBlock& dns);

}  // namespace drover::agent
