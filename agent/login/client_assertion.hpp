// The JWT with which a server proves to a provider that it is the client (RFC 7523).
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

// It reads PemKeyFile and PemCertFile each time, so that they can be replaced.
[[nodiscard]] Result<std::string> client_assertion(const schema::AclAuthMethodConfig& config,
                                                   WallTime now);

}  // namespace drover::agent::login
