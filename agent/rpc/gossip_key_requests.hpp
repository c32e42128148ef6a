// A request that lists or changes the gossip keys of all servers, and its result.
#pragma once

#include <cstdint>
#include <map>
#include <string>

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

}  // namespace drover::agent
