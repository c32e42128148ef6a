// Requests to transfer leadership. Their state is in Pending and in Raft. Internal.
#pragma once

#include "engine/server/core/open_requests.hpp"

namespace drover::server {

void hand_over(StepContext& step, OpenRequests& requests, RequestKey key);
// Answers the requests whose transfer has succeeded or failed.
void settle_hand_overs(StepContext& step, OpenRequests& requests);
void tell_leader(StepContext& step, OpenRequests& requests, RequestKey key);

}  // namespace drover::server
