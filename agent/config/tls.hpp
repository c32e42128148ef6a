// What the tls and limits blocks mean: which values are refused, which cause a warning, and what
// the sockets are told. Nothing here reads a file.
#pragma once

#include <string>
#include <vector>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "io/tls/credentials.hpp"

namespace drover::agent {

[[nodiscard]] Result<void> check_tls(const TlsBlock& tls);
[[nodiscard]] io::TlsRules rules_of(const TlsBlock& tls);
// A time of the limits block, in which 0 means no limit, as a timer takes it.
[[nodiscard]] Duration timeout_of(Duration limit);

// The first address that other machines can reach; empty where there is none.
[[nodiscard]] std::string first_reachable(const std::vector<std::string>& listening);
// What an agent logs at its start: settings without effect, and ways in that stay open.
[[nodiscard]] std::vector<std::string> protection_warnings(const Config& config,
                                                           const Addressing& addresses);

}  // namespace drover::agent
