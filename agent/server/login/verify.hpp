// Validates a JWT against an auth method: signature, times, issuer and audience.
// Errc::permission_denied means that the token is invalid. Any other error means that the token
// could not be checked.
#pragma once

#include <string>
#include <string_view>

#include "agent/server/login/providers.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

// The provider's discovery document, fetched from OIDCDiscoveryURL.
struct Discovery {
    Document document;
    std::string authorities;

    [[nodiscard]] std::string issuer() const { return text_member(*document, "issuer"); }
    // Returns the endpoint that a member of the document names, such as "jwks_uri".
    [[nodiscard]] Result<Endpoint> endpoint(const std::string& member) const;
};
[[nodiscard]] Result<Discovery> discover(Providers& providers,
                                         const schema::AclAuthMethodConfig& config);

// Returns the token's claims. `discovery` is null if the auth method has static keys or a JWKS URL.
[[nodiscard]] Result<schema::JsonValue> verify_token(Providers& providers,
                                                     const schema::AclAuthMethodConfig& config,
                                                     const Discovery* discovery,
                                                     std::string_view text);

// Returns the claims of a signed user info response (OpenID Connect Core 5.3.2).
[[nodiscard]] Result<schema::JsonValue> verify_user_info(Providers& providers,
                                                         const schema::AclAuthMethodConfig& config,
                                                         const Discovery& discovery,
                                                         std::string_view text);

[[nodiscard]] Result<void> check_times(const schema::AclAuthMethodConfig& config,
                                       const schema::JsonValue& claims, WallTime now);

}  // namespace drover::agent::login
