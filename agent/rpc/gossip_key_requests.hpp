// What the HTTP API needs to list and change the gossip keys of all servers.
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
    // Of a list: how many servers have each key, and how many encrypt with it.
    std::map<std::string, std::uint32_t> keys{}, primary_keys{};
    std::map<std::string, std::string> troubles{};  // by the server's name
};

class GossipKeeper {
public:
    GossipKeeper() = default;
    GossipKeeper(const GossipKeeper&) = delete;
    GossipKeeper& operator=(const GossipKeeper&) = delete;
    virtual ~GossipKeeper() = default;

    // Only on a server. It blocks for some seconds where another server does not answer.
    [[nodiscard]] virtual Result<KeyringReport> order_keyring(const KeyringOrder& order) = 0;
    // Runs work that waits for the serf ports of other servers, on a thread that nothing else
    // needs. False: too much waits already.
    [[nodiscard]] virtual bool offer_serf_work(std::function<void()> work) = 0;
};

}  // namespace drover::agent
