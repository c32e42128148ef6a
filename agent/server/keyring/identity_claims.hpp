// What the cluster's JWTs say, and what a server believes of one that it is shown.
#pragma once

#include <string>
#include <string_view>

#include "agent/server/keyring/keyring.hpp"

namespace drover::agent::secrets {

// What every token of this server has.
struct Issuer {
    std::string region;
    std::string url;  // server.oidc_issuer; may be empty
    WallTime now;
};

[[nodiscard]] bool has_ended_on_node(const schema::Allocation& allocation);

// The allocation holds its job. Errc::not_found where the task has no identity of this name.
[[nodiscard]] Result<schema::JsonValue> workload_claims(const Issuer& issuer,
                                                        const schema::Allocation& allocation,
                                                        const std::string& task,
                                                        const std::string& identity);
// What the identities of tasks and of services have in common. `workload` is the name of either.
[[nodiscard]] schema::JsonValue claims_of_block(const Issuer& issuer,
                                                const schema::Allocation& allocation,
                                                const std::string& workload,
                                                const schema::WorkloadIdentity& block);
[[nodiscard]] schema::JsonValue introduction_claims(const Issuer& issuer,
                                                    const schema::Vouched::Introduction& allowed,
                                                    Duration ttl);
[[nodiscard]] Duration node_identity_ttl_in(const schema::NodePool& pool);
[[nodiscard]] schema::JsonValue node_claims(const Issuer& issuer, const schema::Node& node,
                                            Duration ttl);

[[nodiscard]] Result<std::string> sign_claims(const KeySet& keys, const schema::JsonValue& claims);
// The public parts of all keys that this server can use.
[[nodiscard]] schema::JsonValue public_key_set(const KeySet& keys);

// The secret of an ACL token is a UUID, and has no dot.
[[nodiscard]] inline bool looks_like_jwt(std::string_view token) {
    return token.find('.') != std::string_view::npos;
}
// Sets `workload`, `introduction` or `node_id`. Errc::not_found where the keys lack the one that it
// names.
[[nodiscard]] Result<schema::Vouched> verify_identity(const KeySet& keys, std::string_view token,
                                                      WallTime now);

}  // namespace drover::agent::secrets
