// The host calls about identities and keys, for their callers and the server that answers them.
#pragma once

namespace drover::agent::secrets {

// Anybody, without a payload: a JWK set.
constexpr const char* public_keys_call = "public-keys";
// Anybody, without a payload: server.oidc_issuer, which may be empty.
constexpr const char* issuer_call = "issuer";
// The node that holds the allocation, with {Allocation, Task, Identity}, or for a service in Consul
// with {Allocation, Task, Service, Port}: a JWT.
constexpr const char* workload_identity_call = "workload-identity";
// A node, without a payload: its JWT.
constexpr const char* node_identity_call = "node-identity";
// Whoever has node:write, with {NodeName, NodePool, TTL in nanoseconds}: a JWT.
constexpr const char* introduction_call = "introduction";
// Anybody, without a payload: the fingerprint of this server's key file, or nothing without one.
constexpr const char* key_file_call = "key-file";

}  // namespace drover::agent::secrets
