// Starts the computation of plans, and hands each result to whoever asked for it: this server's
// leadership, the leader that it follows, or the caller of `job plan`. Internal.
//
// A result reaches a leader only in the term that asked for it, because a plan's work number means
// something else to the next leader.
#pragma once

#include <cstdint>

#include "engine/control/leader/leader.hpp"
#include "engine/server/core/open_requests.hpp"
#include "engine/server/tracking/plan_tracker.hpp"

namespace drover::server {

class Planning {
public:
    explicit Planning(std::uint64_t node_order) : node_order_{node_order} {}

    void order_plan(StepContext& step, control::Leader& leader, raft::Term term,
                    const control::PlanWanted& wanted);
    void leadership_ended() { plans_.forget_lanes(); }

    void requested(const StepContext& step, raft::RaftId from, const PlanRequest& request);
    // Starts the requested plans whose index is applied.
    void plan_for_leader(StepContext& step);

    void plan_job(StepContext& step, OpenRequests& requests, RequestKey key);

    // `leader` is null unless this server leads.
    void computed(StepContext& step, OpenRequests& requests, control::Leader* leader,
                  const PlanComputed& input);

private:
    PlanTracker plans_;
    std::uint64_t node_order_;  // of all plans made here
};

}  // namespace drover::server
