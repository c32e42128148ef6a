// The identities with which services and tasks log in to Consul and Vault. The audience comes from
// the job or from the server's configuration, and never from the node that asks.
#pragma once

#include "agent/server/keyring/identity_claims.hpp"

namespace drover::agent::secrets {

// `wanted` is the payload of workload_identity_call, and the allocation holds its job. It answers
// for a task's own `identity` blocks too. Errc::not_found where the workload has no such identity.
[[nodiscard]] Result<schema::JsonValue> claims_for_workload(const Issuer& issuer,
                                                            const ExternalClusters* clusters,
                                                            const schema::Node& node,
                                                            const schema::Allocation& allocation,
                                                            const schema::JsonValue& wanted);

}  // namespace drover::agent::secrets
