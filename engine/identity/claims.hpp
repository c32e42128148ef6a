// The claims of the JWTs that the cluster issues, and what a server concludes from such claims.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"

namespace drover::identity {

// What the issuing server contributes to a token.
struct Issuer {
    std::string region;
    std::string url;  // server.oidc_issuer; may be empty
    WallTime now;
    Uuid token_id{};  // random
};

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

// Checks the times and the audience of claims whose signature is valid. Sets `workload`,
// `introduction` or `node_id` in the result.
[[nodiscard]] Result<schema::Vouched> vouch_for(const schema::JsonValue& claims, WallTime now);

}  // namespace drover::identity
