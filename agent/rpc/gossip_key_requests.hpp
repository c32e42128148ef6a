// The interface through which the HTTP API lists and changes the gossip keys of all servers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "engine/base/result.hpp"

namespace drover::agent {

struct GossipKeyRequest {
    enum class Verb : std::uint8_t { list, install, use, remove };
    Verb verb{};
    std::string key{};  // in base64
};

struct GossipKeyReport {
    std::uint32_t servers{};
    // For `list`: the number of servers that have each key, and that use it as their primary key.
    std::map<std::string, std::uint32_t> keys{}, primary_keys{};
    std::map<std::string, std::string> errors{};  // errors, by server name
};

class GossipKeyManager {
public:
    GossipKeyManager() = default;
    GossipKeyManager(const GossipKeyManager&) = delete;
    GossipKeyManager& operator=(const GossipKeyManager&) = delete;
    virtual ~GossipKeyManager() = default;

    // Requires an agent in server mode. The call blocks for several seconds if another server does
    // not answer.
    [[nodiscard]] virtual Result<GossipKeyReport> apply_key_request(
        const GossipKeyRequest& order) = 0;
    // Runs `work`, which may block on the serf ports of other servers, on a dedicated thread.
    // Returns false if too much work is already queued.
    [[nodiscard]] virtual bool offer_serf_work(std::function<void()> work) = 0;
};

}  // namespace drover::agent
