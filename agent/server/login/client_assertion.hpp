// The JWT with which a server authenticates as the OIDC client to a provider (RFC 7523).
#pragma once

#include <functional>
#include <string>

#include "agent/server/keyring/root_key.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

// Returns the cluster's active root key. The call blocks.
using FetchRootKey = std::function<Result<secrets::UsableKeyPtr>()>;

// Reads PemKeyFile and PemCertFile on every call, so that the files can be replaced.
[[nodiscard]] Result<std::string> client_assertion(const schema::AclAuthMethodConfig& config,
                                                   const FetchRootKey& root_key, WallTime now);

}  // namespace drover::agent::login
