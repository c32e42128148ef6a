// What a node's host notes as it goes: its last heartbeat, how many allocations it holds, and for
// which of them it fetches data.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"

namespace drover::schema {
class Response;
}

namespace drover::agent::metrics {

// Any thread may use it.
class NodeMeter {
public:
    struct Facts {
        std::string status{"initializing"};
        Instant last_heartbeat{};  // or the start of the agent
        Duration heartbeat_ttl{};
        std::size_t allocations{};
    };

    NodeMeter();

    void answered(const schema::Response& response);
    // A record of the node's state was written or erased.
    void stored(std::string_view key, bool is_there);
    [[nodiscard]] Facts facts() const;
    // The data of the allocation's predecessor are on their way from another node, or no longer.
    void fetching(const Uuid& allocation, bool is_under_way);
    [[nodiscard]] bool is_fetching(const Uuid& allocation) const;

private:
    mutable std::mutex mutex_;
    Facts facts_;
    std::set<std::string> allocations_;
    std::set<Uuid> fetching_;
};

}  // namespace drover::agent::metrics
