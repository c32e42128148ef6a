// The invariants of the parts of the region gateway. See base/invariant.hpp.
#include "engine/regions/forwarder.hpp"
#include "engine/regions/replicator.hpp"
#include "engine/regions/router.hpp"

namespace drover::regions {

BrokenInvariant Forwarder::broken_invariant() const {
    for (const auto& [handle, one] : outgoing_) {
        const bool is_sent = calls_.contains(one.call) && calls_.at(one.call) == handle;
        if (is_sent && waiting_.contains(handle)) return "a forwarded request will be sent twice";
        if (!is_sent && !waiting_.contains(handle)) return "a forwarded request will never end";
    }
    if (calls_.size() + waiting_.size() != outgoing_.size())
        return "a call has outlived its forwarded request";
    return std::nullopt;
}

BrokenInvariant Router::broken_invariant() const {
    std::size_t bytes = 0;
    for (const auto& [ticket, open] : open_) bytes += open.bytes;
    if (bytes != open_bytes_) return "the bytes of the routed requests are counted wrongly";
    return std::nullopt;
}

BrokenInvariant Replicator::broken_invariant() const {
    if (!session_) return std::nullopt;
    if (!context_.leads) return "a follower replicates from the authoritative region";
    if (session_->query && session_->write) return "the replicator reads while it still writes";
    for (const auto& request : {session_->query, session_->write}) {
        if (request && !forwarder_.is_open(*request))
            return "the replicator waits for a request that has ended";
    }
    return std::nullopt;
}

}  // namespace drover::regions
