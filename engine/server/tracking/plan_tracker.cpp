// Tracks the plans being computed. See plan_tracker.hpp.
#include "engine/server/tracking/plan_tracker.hpp"

#include <utility>

#include "engine/base/sometimes.hpp"

namespace drover::server {

std::optional<PlanPurpose> PlanTracker::take(WorkId work) {
    auto found = computing_.extract(work);
    if (found.empty()) return std::nullopt;
    return std::move(found.mapped());
}

void PlanTracker::forget_lanes() {
    std::erase_if(computing_,
                  [](const auto& one) { return std::holds_alternative<PlanForLane>(one.second); });
}

void PlanTracker::ask(raft::RaftId leader, const PlanRequest& request) {
    const auto begun = begun_.find(request.worker);
    if (begun != begun_.end() && age_of(request) <= begun->second) {
        SOMETIMES("server.begun_plan_requested_again");
        return;
    }
    Asked& asked = asked_[request.worker];
    if (age_of(asked.request) <= age_of(request)) asked = {leader, request};
}

// Within the leader's term, the state applied through the request's index is the state that the
// leader intended.
std::vector<PlanTracker::Asked> PlanTracker::take_due(raft::Term term, std::uint64_t applied) {
    std::vector<Asked> due;
    for (auto at = asked_.begin(); at != asked_.end();) {
        const PlanRequest& request = at->second.request;
        const bool in_term = term == request.term;
        if (term < request.term || (in_term && applied < request.index.value())) {
            SOMETIMES("server.follower_lags_behind_plan");
            ++at;
            continue;
        }
        if (in_term) {
            begun_[at->first] = age_of(request);
            due.push_back(std::move(at->second));
        }
        at = asked_.erase(at);
    }
    return due;
}

}  // namespace drover::server
