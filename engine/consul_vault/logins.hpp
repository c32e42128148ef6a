// Exchanges workload identities for Consul and Vault tokens.
#pragma once

#include <string>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

// Errc::permission_denied means that a retry would fail too.
using OnToken = ThenWith<Result<Token>>;

// `workload` must have "Declared": true if the job has an `identity` block for Consul.
void log_in_to_consul(Turn& turn, const std::string& cluster, const std::string& space,
                      const Json& workload, const OnToken& then);
void log_in_to_vault(Turn& turn, const std::string& cluster, const std::string& space,
                     const std::string& role, const Json& workload, const OnToken& then);

}  // namespace drover::consul_vault
