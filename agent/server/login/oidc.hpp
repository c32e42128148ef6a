// The two steps of OIDC's authorization code flow. A server keeps nothing between them, so they
// may reach different servers: what the second step needs follows from the caller's ClientNonce
// and the state.
#pragma once

#include <string>

#include "agent/server/login/client_assertion.hpp"
#include "agent/server/login/providers.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

struct OidcRequest {
    std::string redirect_uri{}, client_nonce{};
    std::string state{}, code{}, issuer{};  // the provider gives them for the second step
};

[[nodiscard]] Result<std::string> auth_url(Providers& providers,
                                           const schema::AclAuthMethod& method,
                                           const OidcRequest& request, WallTime now);

// Gives the claims of the ID token and of the user info. The user info's win, except iss and sub.
// Errc::permission_denied: the state, the code or the ID token is not valid.
[[nodiscard]] Result<schema::JsonValue> complete_auth(Providers& providers,
                                                      const schema::AclAuthMethod& method,
                                                      const OidcRequest& request,
                                                      const FetchRootKey& root_key, WallTime now);

}  // namespace drover::agent::login
