// Whether a JWT is valid for an auth method: its signature, its times, its issuer and its audience.
// Errc::permission_denied says that it is not, and any other error that nobody can tell now.
#pragma once

#include <string>
#include <string_view>

#include "agent/server/login/providers.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::agent::login {

// What OIDCDiscoveryURL says of its provider.
struct Discovery {
    Document document;
    std::string authorities;

    [[nodiscard]] std::string issuer() const { return string_in(*document, "issuer"); }
    // By the name of its member, such as "jwks_uri".
    [[nodiscard]] Result<Endpoint> endpoint(const std::string& member) const;
};
[[nodiscard]] Result<Discovery> discover(Providers& providers,
                                         const schema::AclAuthMethodConfig& config);

// Gives the token's claims. `discovery` is null where the method names its keys or their URL.
[[nodiscard]] Result<schema::JsonValue> verify_token(Providers& providers,
                                                     const schema::AclAuthMethodConfig& config,
                                                     const Discovery* discovery,
                                                     std::string_view text);

// Gives the claims of user info that the provider has signed (OpenID Connect Core 5.3.2).
[[nodiscard]] Result<schema::JsonValue> verify_user_info(Providers& providers,
                                                         const schema::AclAuthMethodConfig& config,
                                                         const Discovery& discovery,
                                                         std::string_view text);

[[nodiscard]] Result<void> check_times(const schema::AclAuthMethodConfig& config,
                                       const schema::JsonValue& claims, WallTime now);

}  // namespace drover::agent::login
