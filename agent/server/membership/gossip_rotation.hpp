// Lists and changes the gossip keys of all servers, over their serf ports. Requests and answers are
// encrypted with the keyring itself, so whoever has a key may change it.
//
// Every server is first asked what it has. A change is made only if all have answered and none
// would be locked out by it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/rpc/gossip_key_requests.hpp"
#include "agent/server/membership/gossip_keyring.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// None where no key decrypts the request.
[[nodiscard]] std::optional<std::string> answer_keyring_request(GossipKeyring& keyring,
                                                                const std::string& sealed);

struct KeyringHolder {
    std::string name;
    std::string address;  // of its serf port; empty: it is this server
};
// The callback is called exactly once, on another thread or at once.
using AskKeyring =
    std::function<void(const std::string& address, std::string bytes, io::RequestCallback)>;

// It blocks until every server has answered or failed. A list names those that failed in its
// report.
[[nodiscard]] Result<KeyringReport> order_keyrings(GossipKeyring& keyring, KeyringOrder order,
                                                   const std::vector<KeyringHolder>& servers,
                                                   const AskKeyring& ask);

}  // namespace drover::agent
