// Fences what a silent node may still run, once the time for stop_on_client_after has elapsed (see
// state/holding.hpp). It counts on the leader's monotonic clock and never reads a time of day, so a
// new leader starts every wait again. A purged node also loses its CSI controller calls in this
// way.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/config.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/state.hpp"

namespace drover::control {

class Fences {
public:
    explicit Fences(const Config& config) : report_timeout_{config.heartbeat_failover_ttl} {}

    // `leases_end` is the latest end of a lease that an earlier leader may have granted.
    void take_over(const state::StateView& view, Instant now, Instant leases_end);
    // Until then, the node may not have noticed that it is cut off.
    void extend_lease(const Uuid& node, Instant end);
    void changed(const schema::Entry& entry, const state::Changes& changes, Instant now);

    [[nodiscard]] std::vector<EntryPtr> work(const state::StateView& view, Instant now,
                                             const Mint& mint);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Contact {
        Instant lease_end{};
        Instant changed_at{};  // of its status or its registration
    };

    [[nodiscard]] Contact& contact(const Uuid& node);
    [[nodiscard]] EntryPtr check(const state::StateView& view, const Uuid& node, Instant now,
                                 const Mint& mint);
    void check_at(const Uuid& node, Instant at);

    // A node that is back reports its lost allocations, but before release 0.5.0 only those that it
    // has. After this time, the others count as stopped.
    Duration report_timeout_;
    Contact inherited_;  // for a node that this leader has not heard of
    std::map<Uuid, Contact> contacts_;
    std::map<Uuid, Instant> next_checks_;
    std::set<std::pair<Instant, Uuid>> queue_;  // the same, by time
};

// Completes the entry. Below holders_level it holds only the allocations.
[[nodiscard]] EntryPtr fence_entry(std::shared_ptr<schema::Entry> entry,
                                   const state::StateView& view, schema::NodeFence fence);
void add_fenced(schema::NodeFence& fence, const Uuid& allocation);

}  // namespace drover::control
