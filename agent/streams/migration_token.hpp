// A node that fetches the data of an allocation proves who it is to the node that has them. That
// node must not learn its secret, so the proof is an HMAC of the allocation's id under the secret.
// Only a server can check it, and it opens nothing but these data.
#pragma once

#include <memory>
#include <string>

#include "agent/rpc/ask_server.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

constexpr const char* data_proof_call = "data-proof";  // the name of the host call

[[nodiscard]] std::string data_proof(const std::string& node_secret, const Uuid& allocation);

// A server answers it without a failure if the proof is this node's, and an allocation on the node
// replaces this one. `node_id` is 16 raw bytes.
[[nodiscard]] std::shared_ptr<schema::Request> data_proof_check(const std::string& node_id,
                                                                const Uuid& allocation,
                                                                const std::string& proof);

}  // namespace drover::agent
