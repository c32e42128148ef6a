// Reports whether the leader is tracking a given evaluation, deployment, node or periodic job. See
// leader.hpp.
#include <algorithm>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"

namespace drover::control {

bool Leader::looks_after(const schema::Evaluation& waiting) const {
    const Uuid id = id_of(waiting);
    if (broker_.knows(id) || blocked_.knows(id) || lanes_.working_on(id)) return true;
    // The entry that closes it was refused, as during a leadership transfer, and will be retried.
    return std::ranges::any_of(postponed_, [&](const EntryPtr& entry) {
        return std::ranges::any_of(entry->upsert_evaluations().evaluations(),
                                   [&](const auto& closed) { return id_of(closed) == id; });
    });
}

bool Leader::looks_after(const schema::Deployment& active) const {
    return deployments_.watches(state::to_uuid(active.id()));
}

// A node is tracked if its heartbeat is watched (unless it is down), and so is its drain, if any.
bool Leader::looks_after(const schema::Node& node) const {
    const Uuid id = state::to_uuid(node.id());
    const bool expires = std::any_of(expiring_.begin(), expiring_.end(),
                                     [&](const auto& one) { return one.second == id; });
    const bool heard =
        status_of(node) == schema::NodeStatus::down || heartbeats_.watches(id) || expires;
    return heard && (!node.has_drain_strategy() || drainer_.watches(id));
}

bool Leader::looks_after(const schema::Job& periodic) const {
    return periodic_.watches(state::key_of(periodic));
}

}  // namespace drover::control
