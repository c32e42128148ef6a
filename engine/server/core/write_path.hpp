// Carries out writes on the leader, and on every server learns their outcome from the log.
// Internal.
//
// A write that was proposed or forwarded is retried only when the log proves that it can never
// commit. Without a proof either way it is answered "unknown outcome", never "failed".
#pragma once

#include <optional>
#include <string>

#include "engine/server/core/leadership.hpp"
#include "engine/server/core/open_requests.hpp"

namespace drover::server {

// Proposes, answers or holds an authorised write.
void execute_write(StepContext& step, OpenRequests& requests, Leadership& leadership,
                   RequestKey key);

// Call this before an entry is applied, and one of the next three after it.
void retry_disproved(StepContext& step, OpenRequests& requests, raft::Term term);
// `leader` is null unless this server leads.
void settle_command(StepContext& step, OpenRequests& requests, control::Leader* leader,
                    const raft::Entry& entry, const schema::Entry& command,
                    const state::ApplyResult& result);
void settle_conf_change(StepContext& step, OpenRequests& requests, const raft::Entry& entry,
                        const std::string& request_id, const Result<raft::ConfState>& outcome);
// Retries the writes that the entry rules out. Returns the request whose entry it is, if any.
std::optional<RequestKey> settle_entry(StepContext& step, OpenRequests& requests,
                                       const raft::Entry& entry);

// Call this when a snapshot has taken the place of the log up to `index`.
void log_replaced(StepContext& step, OpenRequests& requests, std::uint64_t index);

[[nodiscard]] inline bool holds_secrets(const schema::Entry& entry) {
    return entry.has_change_acl() || entry.has_change_variable();
}

}  // namespace drover::server
