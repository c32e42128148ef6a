// The interface through which the HTTP API lists and changes the gossip keys of all servers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "engine/base/result.hpp"

namespace drover::agent {

struct KeyringOrder {
    enum class Verb : std::uint8_t { list, install, use, remove };
    Verb verb{};
    std::string key{};  // in base64
};

struct KeyringReport {
    std::uint32_t servers{};
    // For `list`: the number of servers that have each key, and that use it as their primary key.
    std::map<std::string, std::uint32_t> keys{}, primary_keys{};
    std::map<std::string, std::string> troubles{};  // errors, by server name
};

class GossipKeeper {
public:
    GossipKeeper() = default;
    GossipKeeper(const GossipKeeper&) = delete;
    GossipKeeper& operator=(const GossipKeeper&) = delete;
    virtual ~GossipKeeper() = default;

    // Requires an agent in server mode. The call blocks for several seconds if another server does
    // not answer.
    [[nodiscard]] virtual Result<KeyringReport> order_keyring(const KeyringOrder& order) = 0;
    // Runs `work`, which may block on the serf ports of other servers, on a dedicated thread.
    // Returns false if too much work is already queued.
    [[nodiscard]] virtual bool offer_serf_work(std::function<void()> work) = 0;
};

}  // namespace drover::agent
