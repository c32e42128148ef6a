// The invariants of a server's pending requests. See base/invariant.hpp.
#include <algorithm>

#include "engine/server/tracking/pending.hpp"
#include "engine/server/tracking/proposal_tracker.hpp"
#include "engine/server/tracking/read_indexes.hpp"

namespace drover::server {

BrokenInvariant Requests::broken_invariant() const {
    std::uint64_t bytes = 0;
    for (const auto& [key, pending] : pending_) {
        bytes += pending.bytes;
        if (!timers_.contains(key)) return "a request has no timer, so it may never be answered";
        if (!phases_.contains(key)) return "a request has no phase";
    }
    if (bytes != bytes_) return "the bytes of the pending requests are counted wrongly";
    if (phases_.size() != pending_.size() || !is_queue_of(by_phase_, phases_))
        return "the index by phase differs from the pending requests";
    if (timers_.size() != pending_.size() || !is_queue_of(order_, timers_))
        return "the timer queue differs from the pending requests";
    const auto has_stale_key = [&](const auto& index) {
        return std::ranges::any_of(index,
                                   [&](const auto& one) { return !pending_.contains(one.second); });
    };
    if (has_stale_key(by_origin_) || has_stale_key(forwarded_ids_) || has_stale_key(last_proposed_))
        return "an answered request is still indexed";
    return std::nullopt;
}

BrokenInvariant ReadIndexes::broken_invariant(const Requests& requests) const {
    for (const RequestKey read : asking()) {
        if (!requests.is(read, Phase::reading) && !requests.is(read, Phase::held))
            return "a late read index would route a request a second time";
    }
    for (const auto& [index, read] : confirmed_) {
        if (!requests.is(read, Phase::confirmed)) return "a stale request has a read index";
    }
    if (confirmed_.size() != requests.in_phase(Phase::confirmed).size())
        return "a confirmed read does not wait for its index";
    return std::nullopt;
}

BrokenInvariant ProposalTracker::broken_invariant(const Requests& requests) const {
    std::set<RequestKey> proposed;
    for (const auto& [position, proposal] : slots_) {
        if (proposal.asked && !proposed.insert(*proposal.asked).second)
            return "a request has two entries that may commit";
    }
    for (const RequestKey key : requests.in_phase(Phase::proposed)) {
        if (!proposed.contains(key)) return "a proposed request has no position in the log";
    }
    return std::nullopt;
}

}  // namespace drover::server
