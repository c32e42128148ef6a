// Resolves proposals as entries commit. See proposal_tracker.hpp.
#include "engine/server/tracking/proposal_tracker.hpp"

#include <utility>

namespace drover::server {

void ProposalTracker::put(const raft::Receipt& receipt, control::EntryPtr entry,
                          std::optional<RequestKey> asked) {
    slots_[{receipt.index.value(), receipt.term.value()}] = {std::move(entry), asked};
}

control::EntryPtr ProposalTracker::entry_at(const raft::Entry& committed) const {
    const auto own = slots_.find({committed.index.value(), committed.term.value()});
    return own == slots_.end() ? nullptr : own->second.entry;
}

// A proposal with this index and term has committed. A proposal can never commit if it has this
// index and another term, or a later index and an older term, because terms in a log never
// decrease. Nothing else proves a proposal's outcome.
ProposalTracker::Settled ProposalTracker::settle(const raft::Entry& committed) {
    const Place here{committed.index.value(), committed.term.value()};
    if (const auto own = slots_.find(here); own != slots_.end()) {
        // Proposals that this entry rules out are resolved by the first entry of this term or the
        // next. Skipping them here keeps the common case from scanning all pending writes.
        Settled settled{own->second.asked, {}};
        slots_.erase(own);
        return settled;
    }
    Settled settled;
    for (auto slot = slots_.begin(); slot != slots_.end();) {
        if (slot->first.index > here.index && slot->first.term >= here.term) {
            ++slot;
            continue;
        }
        if (slot->second.asked) settled.never.push_back(*slot->second.asked);
        slot = slots_.erase(slot);
    }
    return settled;
}

std::vector<RequestKey> ProposalTracker::drop_through(std::uint64_t index) {
    std::vector<RequestKey> asked;
    while (!slots_.empty() && slots_.begin()->first.index <= index) {
        if (const auto& request = slots_.begin()->second.asked) asked.push_back(*request);
        slots_.erase(slots_.begin());
    }
    return asked;
}

}  // namespace drover::server
