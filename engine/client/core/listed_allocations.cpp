#include "engine/client/core/listed_allocations.hpp"

#include <iterator>

namespace drover::client {

ListedAllocations::Received ListedAllocations::begin_list(const schema::AllocationList& list) {
    Received received;
    for (const auto& allocation : list.allocations()) {
        if (const auto id = Uuid::from_raw(allocation.id())) received[*id] = &allocation;
    }
    if (!list.changes_only()) listed_.clear();
    for (const auto& [id, allocation] : received) listed_.insert(id);
    return received;
}

void ListedAllocations::refuse(const Uuid& id, const schema::Allocation& report,
                               ReportBatch& reports, Instant now) {
    refused_.insert(id);
    reports.offer(id, report, now);
}

void ListedAllocations::forget_unlisted(ReportBatch& reports) {
    for (auto id = refused_.begin(); id != refused_.end();) {
        if (!contains(*id)) reports.withdraw(*id);
        id = contains(*id) ? std::next(id) : refused_.erase(id);
    }
}

bool ListedAllocations::note_removed(const Uuid& id) {
    if (contains(id)) collected_.insert(id);
    return revived_.erase(id) != 0;
}

}  // namespace drover::client
