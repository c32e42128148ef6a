// Computes the server's next deadline, and implements its idle fast path. A server acts only at a
// known deadline or after a change. A step before that deadline that carries only Raft heartbeats
// can therefore skip all other work. See core.hpp.
#include <algorithm>

#include "engine/base/deadline.hpp"
#include "engine/server/core/core.hpp"

namespace drover::server {
namespace {

bool is_from_consensus(const Input& input) {
    const auto* const heard = std::get_if<PeerMessageReceived>(&input);
    return heard != nullptr ? std::holds_alternative<raft::Message>(heard->message)
                            : std::holds_alternative<TimePassed>(input);
}

}  // namespace

std::optional<Instant> Server::Core::next_deadline() const {
    if (halted_) return std::nullopt;
    if (again_) return last_now_;
    return earlier(rested_ ? raft_.next_timer() : raft_.next_deadline(), next_chore_);
}

std::optional<Instant> Server::Core::next_chore() const {
    std::optional<Instant> next =
        earlier(requests_.table().next_deadline(), snapshots_.next_deadline());
    if (leadership_) next = earlier(next, leadership_->next_deadline());
    return earlier(next, members_.next_deadline(group(), *config_.self));
}

// The fast path is off while the server depends on Raft's progress tracking: during a snapshot or
// leadership transfer, and while evaluations wait for a reachable scheduling worker.
bool Server::Core::may_rest() const {
    if (again_ || halted_ || snapshots_.any_under_way()) return false;
    if (!requests_.table().in_phase(Phase::handing_over).empty()) return false;
    return !leadership_ || !leadership_->leader().broker().has_work();
}

void Server::Core::end_step() {
    next_chore_ = next_chore();
    rest_.reset();
    if (may_rest()) rest_ = Rest{next_chore_.value_or(Instant::max()), raft_.commit_index()};
}

bool Server::Core::goes_on_resting(const Step& step, std::span<const Input> inputs) const {
    return rest_ && step.now < rest_->until && raft_.only_speaks() && !raft_.lacks_snapshot() &&
           raft_.commit_index() == rest_->commit && std::ranges::all_of(inputs, is_from_consensus);
}

}  // namespace drover::server
