// A migration token authenticates the node that fetches an allocation's data to the node that holds
// the data. The token is an HMAC of the allocation id under the fetching node's secret, so the
// other node never learns that secret. Only a server can verify the token, and the token grants
// access to nothing but this data.
#pragma once

#include <memory>
#include <string>

#include "agent/rpc/ask_server.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {

constexpr const char* migration_token_call = "data-proof";  // the name of the host call

[[nodiscard]] std::string migration_token(const std::string& node_secret, const Uuid& allocation);

// Builds the request that verifies a token. A server accepts it if the token belongs to the node
// and the node has an allocation that replaces `allocation`. `node_id` is 16 raw bytes.
[[nodiscard]] std::shared_ptr<schema::Request> migration_token_check(const std::string& node_id,
                                                                     const Uuid& allocation,
                                                                     const std::string& proof);

}  // namespace drover::agent
