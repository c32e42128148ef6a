// The settings of a node that say when its templates are due.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "engine/base/time.hpp"

namespace drover::templates {

// After a change of its inputs, a template is rendered again once they have been stable for `min`,
// or at the latest `max` after the first change.
struct Wait {
    Duration min{std::chrono::seconds{5}};
    Duration max{std::chrono::minutes{4}};
};

struct WaitRules {
    Wait wait;
    // wait_bounds: the lowest `min` and the highest `max` that a job may set. 0 means no bound.
    Duration wait_min_least{}, wait_max_most{};
    bool has_wait_block{};  // whether the configuration has a `wait` block
};

// A failed read is retried after a delay that doubles from `backoff` up to `max_backoff`.
struct Retry {
    // After this many attempts, a task that is waiting to start fails. 0 means no limit.
    std::uint32_t attempts{12};
    Duration backoff{std::chrono::milliseconds{250}};
    Duration max_backoff{std::chrono::minutes{1}};
};

struct LookupLimits {
    // This is below the servers' limit of requests per connection (agent/daemon/security.cpp), so
    // that heartbeats still get through.
    std::size_t lookups_max = 8192;
    // A fetch fails if its value would make all cached values together larger than this.
    std::size_t cached_bytes_max = std::size_t{256} << 20;
    // `pause` is the minimum time between the starts of two fetches of one key. `idle_pause`
    // applies instead after a response without changes.
    Duration pause = std::chrono::milliseconds{50};
    Duration idle_pause = std::chrono::seconds{1};
    // Holders that were rejected at lookups_max are notified after this delay, provided that there
    // is capacity again.
    Duration refusal_pause = std::chrono::seconds{5};
};

}  // namespace drover::templates
