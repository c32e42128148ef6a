// The allocations that the servers list for this node, and why some of them have no runner.
//
// The servers list an allocation until they have heard of its end, and a list may be older than the
// node's last decision. A list must still never start an allocation that the node has refused or
// has just removed, because its work would run twice.
#pragma once

#include <cstddef>
#include <map>
#include <set>

#include "engine/client/node/report_batch.hpp"

namespace drover::client {

class ListedAllocations {
public:
    using Received = std::map<Uuid, const schema::Allocation*>;

    // Returns the list's allocations by ID. Call end_list() when they have been reconciled.
    [[nodiscard]] Received begin_list(const schema::AllocationList& list);
    void end_list() { collected_.clear(); }
    [[nodiscard]] bool contains(const Uuid& id) const { return listed_.contains(id); }
    [[nodiscard]] const std::set<Uuid>& ids() const { return listed_; }
    [[nodiscard]] std::size_t size() const { return listed_.size(); }

    // Reports the allocation as ended in place of running it. It is never tried again.
    void refuse(const Uuid& id, const schema::Allocation& report, ReportBatch& reports,
                Instant now);
    [[nodiscard]] bool is_refused(const Uuid& id) const { return refused_.contains(id); }
    // Call this for a complete list. It withdraws the refusals that the servers no longer list.
    void forget_unlisted(ReportBatch& reports);

    // A restore wants the allocation again while it is being removed.
    void note_revived(const Uuid& id) { revived_.insert(id); }
    // Returns true if the allocation was revived, so that a complete list must add it again.
    [[nodiscard]] bool note_removed(const Uuid& id);
    // Whether it was removed since the last list, so that this list may predate its end.
    [[nodiscard]] bool was_collected(const Uuid& id) const { return collected_.contains(id); }

private:
    std::set<Uuid> listed_;  // the last complete list and the deltas since
    std::set<Uuid> refused_, revived_, collected_;
};

}  // namespace drover::client
