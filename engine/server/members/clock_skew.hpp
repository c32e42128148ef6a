// Detects servers whose wall clock is ahead of this one's, from the time in their Raft heartbeats.
// A slow link or a paused process makes a message look older, never newer. So only a time in the
// future counts, and of two servers the one whose clock is behind reports the skew. Internal.
#pragma once

#include <cstdint>
#include <map>

#include "engine/base/time.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/members/known_servers.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

class ClockSkew {
public:
    // Logs one line when a skew begins and one when it ends.
    void observe(Step& step, const KnownServers& known, raft::RaftId from, std::int64_t sent_at_ns);
    // Returns the largest skew among recently heard servers, or zero.
    [[nodiscard]] Duration largest(Instant now) const;

private:
    struct Ahead {
        Instant first_seen;
        Instant last_seen;
        Duration by{};
        bool reported = false;
    };
    std::map<raft::RaftId, Ahead> ahead_;
};

}  // namespace drover::server
