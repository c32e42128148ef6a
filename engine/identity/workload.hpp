// The identities with which services and tasks log in to Consul and Vault. The audience comes from
// the job or from the server's configuration, never from the requesting node.
#pragma once

#include "engine/identity/claims.hpp"
#include "engine/identity/defaults.hpp"

namespace drover::identity {

// Returns the claims for the payload of a workload_identity_call, including those of a task's own
// `identity` blocks. `allocation` must include its job. Fails with Errc::not_found if the workload
// has no such identity.
[[nodiscard]] Result<schema::JsonValue> claims_for_workload(const Issuer& issuer,
                                                            const Defaults& defaults,
                                                            const schema::Node& node,
                                                            const schema::Allocation& allocation,
                                                            const schema::JsonValue& payload);

}  // namespace drover::identity
