// The names of the host calls for identities and keys. Callers and servers both include this file.
#pragma once

namespace drover::agent::secrets {

// Returns a JWK set. The call needs no token and has no payload.
constexpr const char* public_keys_call = "public-keys";
// Returns server.oidc_issuer, which may be empty. The call needs no token and has no payload.
constexpr const char* issuer_call = "issuer";
// Returns a workload identity JWT to the node that holds the allocation. The payload is
// {Allocation, Task, Identity}, or {Allocation, Task, Service, Port} for a Consul service.
constexpr const char* workload_identity_call = "workload-identity";
// Returns the calling node's identity JWT. The call has no payload.
constexpr const char* node_identity_call = "node-identity";
// Returns a client introduction JWT. The call requires node:write, and its payload is {NodeName,
// NodePool, TTL in nanoseconds}.
constexpr const char* introduction_call = "introduction";
// Succeeds if the token is valid. Without ACLs, only the identity of a running task is valid.
constexpr const char* token_check_call = "token.check";
// Returns the fingerprint of this server's key file, or an empty answer if it has no key file. The
// call needs no token and has no payload.
constexpr const char* key_file_call = "key-file";

}  // namespace drover::agent::secrets
