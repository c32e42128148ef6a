// Lists and changes the gossip keys of all servers, over their serf ports. Requests and responses
// are encrypted with the keyring itself, so any holder of a key may change the keyring.
//
// Every server is first asked for its keys. A change is made only if all servers respond and the
// change would lock none of them out.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/rpc/gossip_key_requests.hpp"
#include "agent/server/membership/gossip_keyring.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// Returns the encrypted response, or nullopt if no key decrypts the request.
[[nodiscard]] std::optional<std::string> answer_keyring_request(GossipKeyring& keyring,
                                                                const std::string& sealed);

struct KeyringServer {
    std::string name;
    std::string address;  // the serf address; empty for this server
};
// The callback is called exactly once, either synchronously or on another thread.
using AskKeyring =
    std::function<void(const std::string& address, std::string bytes, io::RequestCallback)>;

// Blocks until every server has responded or failed. For a list request, the report names the
// servers that failed.
[[nodiscard]] Result<GossipKeyReport> apply_to_all_keyrings(
    GossipKeyring& keyring, GossipKeyRequest key_request, const std::vector<KeyringServer>& servers,
    const AskKeyring& ask);

}  // namespace drover::agent
