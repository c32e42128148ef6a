// Carries out writes on the leader, and on every server learns their outcome from the log.
// Internal.
//
// A write that was proposed or forwarded is retried only when the log proves that it can never
// commit. Without a proof either way it is answered "unknown outcome", never "failed". The
// proposals outlive the leadership that made them, because a later leader may still commit them.
#pragma once

#include <optional>
#include <string>

#include "engine/server/core/leadership.hpp"
#include "engine/server/core/open_requests.hpp"
#include "engine/server/tracking/proposal_tracker.hpp"

namespace drover::server {

class WritePath {
public:
    // Proposes, answers or holds an authorised write.
    void execute(StepContext& step, OpenRequests& requests, Leadership& leadership, RequestKey key);

    // Call this before an entry is applied, and one of the next three after it.
    static void retry_disproved(StepContext& step, OpenRequests& requests, raft::Term term);
    // `leader` is null unless this server leads.
    void applied(StepContext& step, OpenRequests& requests, control::Leader* leader,
                 const raft::Entry& entry, const schema::Entry& command,
                 const state::ApplyResult& result);
    void applied_empty(StepContext& step, OpenRequests& requests, const raft::Entry& entry);
    void applied_conf_change(StepContext& step, OpenRequests& requests, const raft::Entry& entry,
                             const std::string& request_id, const Result<raft::ConfState>& outcome);
    // Call this when a snapshot has taken the place of the log up to `index`.
    void log_replaced(StepContext& step, OpenRequests& requests, std::uint64_t index);

    [[nodiscard]] ProposalTracker& proposals() { return proposals_; }
    [[nodiscard]] const ProposalTracker& proposals() const { return proposals_; }

private:
    void propose(StepContext& step, OpenRequests& requests, Leadership& leadership, RequestKey key,
                 const control::EntryPtr& entry);
    void remove_peer(StepContext& step, OpenRequests& requests, Leadership& leadership,
                     RequestKey key);
    [[nodiscard]] std::optional<RequestKey> settle(StepContext& step, OpenRequests& requests,
                                                   const raft::Entry& entry);

    ProposalTracker proposals_;
};

[[nodiscard]] inline bool holds_secrets(const schema::Entry& entry) {
    return entry.has_change_acl() || entry.has_change_variable();
}

}  // namespace drover::server
