// The invariants of a server as a whole. See base/invariant.hpp.
#include "engine/raft/invariants.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {

BrokenInvariant Server::broken_invariant() const { return core_->broken_invariant(); }

BrokenInvariant Server::Core::broken_invariant() const {
    if (halted_) return std::nullopt;  // it has stopped in the middle of a step
    if (auto broken = raft::broken_invariant(raft_)) return broken;
    if (view().applied_index() > raft_.commit_index().value())
        return "the state holds an entry that is not committed";
    if (auto broken = requests_.broken_invariant()) return broken;
    if (auto broken = proposals_.broken_invariant(requests_.table())) return broken;
    if (!leadership_) return std::nullopt;
    if (!raft_.leads() || leadership_->term() != raft_.term())
        return "the leader's work has outlived its term";
    return leadership_->leader().broken_invariant(view());
}

}  // namespace drover::server
