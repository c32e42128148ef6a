// The JWT with which a server proves to a provider that it is the client (RFC 7523).
#pragma once

#include <functional>
#include <string>

#include "agent/server/keyring/root_key.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

// Gives the cluster's active root key. It blocks.
using FetchRootKey = std::function<Result<secrets::UsableKeyPtr>()>;

// It reads PemKeyFile and PemCertFile each time, so that they can be replaced.
[[nodiscard]] Result<std::string> client_assertion(const schema::AclAuthMethodConfig& config,
                                                   const FetchRootKey& root_key, WallTime now);

}  // namespace drover::agent::login
