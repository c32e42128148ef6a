// Records values for the client's metrics: the last heartbeat, the node's conditions, the number of
// allocations, and which allocations are migrating data.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/client.hpp"

namespace drover::schema {
class Response;
}

namespace drover::agent::metrics {

// This class is thread-safe.
class NodeMeter {
public:
    struct Facts {
        std::string status{"initializing"};
        Instant last_heartbeat{};  // the agent's start, until the first heartbeat
        Duration heartbeat_ttl{};
        std::size_t allocations{};
    };

    NodeMeter();

    // `response` must answer a heartbeat or a registration.
    void answered(const schema::Response& response);
    // Call this whenever a record of the client state is written or erased.
    void stored(std::string_view key, bool is_there);
    [[nodiscard]] Facts facts() const;
    void stepped(client::Conditions conditions);
    [[nodiscard]] client::Conditions conditions() const;
    // Records whether the allocation is fetching its predecessor's data from another node.
    void fetching(const Uuid& allocation, bool is_under_way);
    [[nodiscard]] bool is_fetching(const Uuid& allocation) const;

private:
    mutable std::mutex mutex_;
    Facts facts_;
    client::Conditions conditions_;
    std::set<std::string> allocations_;
    std::set<Uuid> fetching_;
};

}  // namespace drover::agent::metrics
