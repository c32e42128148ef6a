// Decides whether a request is handled locally, forwarded to the leader, held until there is a
// leader, or rejected. The decision is made on arrival and on every retry. Internal.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/base/result.hpp"
#include "engine/server/members/group.hpp"
#include "engine/server/tracking/pending.hpp"

namespace drover::server {

struct Route {
    enum class Way : std::uint8_t {
        refuse,             // reject with the error in `why`
        stale_read,         // stale read from the local state
        read,               // read once a read index is known
        write,              // propose locally; this server is the leader
        hand_over,          // transfer this server's leadership
        name_leader,        // the transfer is complete; respond with the leader
        pass_on,            // forward to the leader `to`
        forward_to_member,  // forward to the member `to`, because this server was removed
        hold,
    };
    Way way{};
    raft::RaftId to{};
    std::optional<Error> why{};
};

// `ready` is true if this server is the leader and has applied all entries of earlier terms.
[[nodiscard]] Route route_of(const Pending& pending, const Group& group, bool ready);

// Returns an error whose code makes a node agent switch to another server.
[[nodiscard]] Error removed_from_group();

}  // namespace drover::server
