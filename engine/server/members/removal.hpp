// Handles requests to remove a server from the Raft group: finds the server, and decides whether it
// can be removed now. A server may rejoin if it left gracefully or an operator marked it as left.
// Internal.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/base/result.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/members/group.hpp"

namespace drover::server {

// Whether the request allows the server to rejoin, or identifies it by its `server members` name.
[[nodiscard]] bool is_departure(const schema::Request& request);
// Whether the request is this server's own announcement that it is leaving.
[[nodiscard]] bool is_own_departure(const schema::ServerInfo& self, const schema::Request& request);

struct Removal {
    enum class Way : std::uint8_t {
        configuration,  // change the Raft configuration, which also deletes the server's row
        row_first,      // mark the row with `departure` or delete it, then change the configuration
        hand_over,      // transfer leadership first, because the server is the leader
        wait,           // retry until the reason in `why` has cleared
        done,           // the server is already removed
    };
    Way way{};
    raft::RaftId id;
    schema::Departure departure = schema::STAYS;  // STAYS means a permanent removal
    std::optional<Error> why{};
};

// Runs on the leader. Fails if the server is unknown or ambiguous, or if no voter would remain.
[[nodiscard]] Result<Removal> decide_removal(const Group& group, Instant now,
                                             const schema::Request& request);

}  // namespace drover::server
