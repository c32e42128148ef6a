// Polls the cluster's feature level until it allows jobs to be stored as separate records. Below
// that level the cluster can still be downgraded, so the agent's state must stay readable for a
// release that does not know such records.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/client/post.hpp"

namespace drover::client {

class FeatureLevelWatch {
public:
    explicit FeatureLevelWatch(bool jobs_apart) : jobs_apart_{jobs_apart} {}

    // Sends a request if one is due. There is no timer: polls happen when the agent wakes up
    // anyway.
    void advance(Post& post, Turn& turn);
    [[nodiscard]] bool jobs_apart() const { return jobs_apart_; }

    // Returns true if the event belongs to a request that this class sent.
    bool on(const ResponseReceived& event, Turn& turn);

private:
    bool jobs_apart_;  // stays true, because the feature level never decreases
    std::optional<Ticket> asked_;
    std::optional<Instant> again_at_;
};

}  // namespace drover::client
