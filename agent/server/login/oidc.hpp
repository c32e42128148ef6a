// The two steps of OIDC's authorization code flow. A server keeps no state between the steps, so
// they may reach different servers. The second step derives all that it needs from the caller's
// ClientNonce and the `state` parameter.
#pragma once

#include <string>

#include "agent/server/login/client_assertion.hpp"
#include "agent/server/login/providers.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

struct OidcRequest {
    std::string redirect_uri{}, client_nonce{};
    std::string state{}, code{}, issuer{};  // from the provider, for the second step
};

[[nodiscard]] Result<std::string> auth_url(Providers& providers,
                                           const schema::AclAuthMethod& method,
                                           const OidcRequest& request, WallTime now);

// Returns the merged claims of the ID token and the user info. The user info takes precedence,
// except for iss and sub. Fails with Errc::permission_denied if the state, the code or the ID token
// is not valid.
[[nodiscard]] Result<schema::JsonValue> complete_auth(Providers& providers,
                                                      const schema::AclAuthMethod& method,
                                                      const OidcRequest& request,
                                                      const FetchRootKey& root_key, WallTime now);

}  // namespace drover::agent::login
