// Signs the claims of engine/identity with the root keys, and verifies the resulting JWTs.
#pragma once

#include <string>
#include <string_view>

#include "agent/server/keyring/keyring.hpp"
#include "engine/identity/claims.hpp"

namespace drover::agent::secrets {

[[nodiscard]] Result<std::string> sign_claims(const KeySet& keys, const schema::JsonValue& claims);
// Returns the public parts of all keys that this server can use, as a JWKS.
[[nodiscard]] schema::JsonValue public_key_set(const KeySet& keys);

// Tells a JWT from an ACL token's secret, which is a UUID and has no dot.
[[nodiscard]] inline bool looks_like_jwt(std::string_view token) { return token.contains('.'); }
// Verifies a JWT and sets `workload`, `introduction` or `node_id` in the result. Fails with
// Errc::not_found if `keys` lacks the token's signing key.
[[nodiscard]] Result<schema::Vouched> verify_identity(const KeySet& keys, std::string_view token,
                                                      WallTime now);

}  // namespace drover::agent::secrets
