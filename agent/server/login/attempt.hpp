// One call of the login routes, from its payload to its answer; see calls.hpp. It blocks while the
// engine or a provider is asked.
#pragma once

#include <functional>
#include <string>

#include "agent/server/login/client_assertion.hpp"
#include "agent/server/login/providers.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent::login {

// Asks the engine as the server, and waits for the answer.
using AskEngine = std::function<Result<schema::AclObjects>(schema::Request)>;
// Gives the method with its sealed secrets in plain text.
using OpenSecrets = std::function<Result<schema::AclAuthMethod>(schema::AclAuthMethod)>;

[[nodiscard]] Result<std::string> attempt(const schema::HostCall& call, Providers& providers,
                                          const AskEngine& ask, const FetchRootKey& root_key,
                                          const OpenSecrets& open_secrets);

}  // namespace drover::agent::login
