// Interprets an HTTP response of Consul or Vault.
#pragma once

#include <map>
#include <string>

#include "engine/consul_vault/http.hpp"

namespace drover::consul_vault {

// `server` names the server in errors, which never show the call's secrets. `headers` are by
// lower-case name.
[[nodiscard]] Answer answer_to(const Call& call, const std::string& server, int status,
                               const std::map<std::string, std::string>& headers,
                               const std::string& body);

}  // namespace drover::consul_vault
