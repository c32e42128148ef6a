// Tracks the log position of each entry that this server proposed, to determine its outcome. A
// proposal has committed if and only if the entry committed at its index has the same term.
// Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/mint.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/tracking/pending.hpp"

namespace drover::server {

class ProposalTracker {
public:
    struct Settled {
        std::optional<RequestKey> committed;  // the request whose entry committed
        std::vector<RequestKey> never;        // requests whose entries can no longer commit
    };

    // `asked` is empty for the leader's own writes. `entry` is null for a configuration change.
    void put(const raft::Receipt& receipt, control::EntryPtr entry,
             std::optional<RequestKey> asked);
    // Returns the proposed entry for this index and term, which saves parsing it. Null if this
    // server did not propose it.
    [[nodiscard]] control::EntryPtr entry_at(const raft::Entry& committed) const;
    Settled settle(const raft::Entry& committed);
    // Drops the proposals up to `index`, whose outcome is unknown because that part of the log is
    // gone. Returns their requests.
    std::vector<RequestKey> drop_through(std::uint64_t index);

    [[nodiscard]] BrokenInvariant broken_invariant(const Requests& requests) const;

private:
    struct Place {
        std::uint64_t index{};
        std::uint64_t term{};
        friend auto operator<=>(const Place&, const Place&) = default;
    };
    struct Proposal {
        control::EntryPtr entry;
        std::optional<RequestKey> asked;
    };

    std::map<Place, Proposal> slots_;
};

}  // namespace drover::server
