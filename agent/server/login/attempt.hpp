// Handles one login call (agent/rpc/login_calls.hpp), from its payload to its response. It blocks
// on the engine and on the identity provider.
#pragma once

#include <functional>
#include <string>

#include "agent/server/login/client_assertion.hpp"
#include "agent/server/login/providers.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent::login {

// Sends a request to the engine with the server's permissions, and waits for the response.
using AskEngine = std::function<Result<schema::AclObjects>(schema::Request)>;
// Returns the auth method with its secrets decrypted.
using OpenSecrets = std::function<Result<schema::AclAuthMethod>(schema::AclAuthMethod)>;

[[nodiscard]] Result<std::string> attempt(const schema::HostCall& call, Providers& providers,
                                          const AskEngine& ask, const FetchRootKey& root_key,
                                          const OpenSecrets& open_secrets);

}  // namespace drover::agent::login
