// Judges one request of a user and its response by the model.
#pragma once

#include <optional>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim {

class World;

struct Exchange {
    const schema::Request& request;
    const schema::Response& response;
    bool has_acl{};
    // The states in which a server may have admitted the request, oldest first. The last one is the
    // state from which the response came.
    std::vector<const model::access::Store*> states;
    WallTime earliest, latest;  // of the servers' clocks at those moments
    std::uint64_t sent_at{};    // the newest applied index when the request was sent
    Duration waited{};          // by a query, on its server's clock
    std::uint64_t parked_at{};  // that server's applied index when it last left the query waiting
    std::optional<Instant> replaced_at{};  // when a snapshot replaced that server's state meanwhile
};

// The response says what the servers made of the request, and not only that they were unavailable.
[[nodiscard]] bool is_decision(const schema::Response& response);

void check_exchange(World& world, const Exchange& exchange);

}  // namespace drover::sim
