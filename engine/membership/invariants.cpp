// The invariants of the join handshake. See base/invariant.hpp.
#include <algorithm>

#include "engine/membership/membership.hpp"

namespace drover::membership {

BrokenInvariant Membership::broken_invariant() const {
    if (config_.self.has_state != (phase_ == Phase::member || phase_ == Phase::outside))
        return "the server advertises wrongly whether it has state";
    if (known_.find(config_.self.id) != nullptr) return "the server lists itself as a peer";
    if (owed_ && !saving_) return "a saved promise was not answered";
    if (!effects_.empty()) return "the join handshake holds back an effect";
    if (!promise_) return std::nullopt;
    if (promise_->attempt > highest_attempt_) return "a bootstrap attempt could be numbered twice";
    if (std::ranges::count(promise_->servers, config_.self.id, &Card::id) != 1)
        return "the server has promised to form a cluster without itself";
    if (!std::ranges::is_sorted(promise_->servers, {}, &Card::id))
        return "the coordinator of a bootstrap does not have the lowest ID";
    return std::nullopt;
}

}  // namespace drover::membership
