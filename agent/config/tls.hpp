// Validates the `tls` and `limits` blocks, produces their warnings and converts them to socket
// options. These functions read no files.
#pragma once

#include <string>
#include <vector>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "io/tls/credentials.hpp"

namespace drover::agent {

[[nodiscard]] Result<void> check_tls(const TlsBlock& tls);
[[nodiscard]] io::TlsRules rules_of(const TlsBlock& tls);
// Converts a timeout of the `limits` block, in which 0 means no limit, to a timer's duration.
[[nodiscard]] Duration timeout_of(Duration limit);

// Returns the first address that other machines can reach, or "" if there is none.
[[nodiscard]] std::string first_reachable(const std::vector<std::string>& listening);
// Returns the startup warnings about ineffective settings and unprotected ports.
[[nodiscard]] std::vector<std::string> security_warnings(const Config& config,
                                                         const Addressing& addresses);

}  // namespace drover::agent
