// Passes writes on to another server. Their state is in Pending. Internal.
//
// A write is forwarded for one term. It is retried only if the receiver says that it proposed
// nothing, or if the log proves that (write_path.hpp). Any other retry could apply it twice.
#pragma once

#include "engine/server/core/open_requests.hpp"

namespace drover::server {

void forward(StepContext& step, Requests& requests, RequestKey key, raft::RaftId leader);
void forward_from_outside(StepContext& step, Requests& requests, RequestKey key,
                          raft::RaftId member);
void on_forwarded_response(StepContext& step, OpenRequests& requests, raft::RaftId from,
                           const ForwardedResponse& answer);

// Both shorten the timeouts of writes whose response has probably been lost.
void hurry_after_reconnect(StepContext& step, Requests& requests, raft::RaftId peer);
void hurry_after_leader_change(StepContext& step, Requests& requests);

}  // namespace drover::server
