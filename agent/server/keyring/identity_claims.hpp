// The claims of the JWTs that the cluster issues, and the verification of such a JWT by a server.
#pragma once

#include <string>
#include <string_view>

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// The values that all tokens of this server share.
struct Issuer {
    std::string region;
    std::string url;  // server.oidc_issuer; may be empty
    WallTime now;
};

[[nodiscard]] bool has_ended_on_node(const schema::Allocation& allocation);

// `allocation` must include its job. Fails with Errc::not_found if the task has no identity of this
// name.
[[nodiscard]] Result<schema::JsonValue> workload_claims(const Issuer& issuer,
                                                        const schema::Allocation& allocation,
                                                        const std::string& task,
                                                        const std::string& identity);
// Returns the claims that task and service identities have in common. `workload` is the name of the
// task or service.
[[nodiscard]] schema::JsonValue claims_of_block(const Issuer& issuer,
                                                const schema::Allocation& allocation,
                                                const std::string& workload,
                                                const schema::WorkloadIdentity& block);
[[nodiscard]] schema::JsonValue introduction_claims(const Issuer& issuer,
                                                    const schema::Vouched::Introduction& allowed,
                                                    Duration ttl);
[[nodiscard]] schema::JsonValue node_claims(const Issuer& issuer, const schema::Node& node,
                                            Duration ttl);

[[nodiscard]] Result<std::string> sign_claims(const KeySet& keys, const schema::JsonValue& claims);
// Returns the public parts of all keys that this server can use, as a JWKS.
[[nodiscard]] schema::JsonValue public_key_set(const KeySet& keys);

// Tells a JWT from an ACL token's secret, which is a UUID and has no dot.
[[nodiscard]] inline bool looks_like_jwt(std::string_view token) {
    return token.find('.') != std::string_view::npos;
}
// Verifies a JWT and sets `workload`, `introduction` or `node_id` in the result. Fails with
// Errc::not_found if `keys` lacks the token's signing key.
[[nodiscard]] Result<schema::Vouched> verify_identity(const KeySet& keys, std::string_view token,
                                                      WallTime now);

}  // namespace drover::agent::secrets
