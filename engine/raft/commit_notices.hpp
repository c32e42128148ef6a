// Decides when a leader sends an append without entries, only to pass on its commit index. In a
// stream of writes the next append carries the index, which saves half of all messages.
#pragma once

#include <algorithm>
#include <chrono>

#include "engine/raft/types.hpp"

namespace drover::raft {

class CommitNotices {
public:
    // Commits that are closer together than this, and go on for at least as long, are a stream.
    static constexpr Duration stream_gap = std::chrono::milliseconds{5};

    void committed(Instant now) {
        if (now - last_commit_ >= stream_gap) stream_start_ = now;
        last_commit_ = now;
    }
    // A follower waits for the commit of this entry.
    void expedite(Index index) { awaited_ = std::max(awaited_, index); }

    // `known` is the commit index that the follower was sent last.
    [[nodiscard]] bool may_wait(Instant now, Index known) const {
        return known >= awaited_ && last_commit_ - stream_start_ >= stream_gap &&
               now < last_commit_ + stream_gap;
    }
    void set_waiting(bool is_waiting) { is_waiting_ = is_waiting; }
    // Returns Instant::max() if no notice waits.
    [[nodiscard]] Instant deadline() const {
        return is_waiting_ ? last_commit_ + stream_gap : Instant::max();
    }

private:
    Instant stream_start_, last_commit_;
    Index awaited_;
    bool is_waiting_{};
};

}  // namespace drover::raft
