// The invariants of the leader's watchers. See base/invariant.hpp.
#include <algorithm>

#include "engine/control/watchers/deployments.hpp"
#include "engine/control/watchers/drainer.hpp"
#include "engine/control/watchers/fences.hpp"
#include "engine/control/watchers/heartbeats.hpp"
#include "engine/control/watchers/periodic.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"

namespace drover::control {

BrokenInvariant Heartbeats::broken_invariant() const {
    if (!is_queue_of(order_, timers_)) return "the heartbeat queue differs from the nodes' timers";
    return std::nullopt;
}

BrokenInvariant Fences::broken_invariant() const {
    if (!is_queue_of(queue_, next_checks_))
        return "the fencing queue differs from the nodes' timers";
    return std::nullopt;
}

BrokenInvariant Deployments::broken_invariant() const {
    std::set<Uuid> in_flight;
    for (const auto& [request, id] : flights_) {
        if (!in_flight.insert(id).second) return "a deployment has two entries in flight";
    }
    for (const auto& [id, watch] : watches_) {
        if (watch.in_flight != in_flight.contains(id))
            return "the watch of deployment " + id.text() + " is wrong about its entry in flight";
    }
    for (const auto& [job, id] : updating_) {
        if (!watches_.contains(id)) return "the update of job " + job.id + " has no watch";
    }
    if (!is_queue_of(timers_, watches_, &Watch::look_again))
        return "the deployments' timer queue differs from their watches";
    return std::nullopt;
}

BrokenInvariant Drainer::broken_invariant(const state::StateView& applied) const {
    for (const state::NodePtr& node : applied.nodes()) {
        if (node->has_drain_strategy() != nodes_.contains(state::to_uuid(node->id())))
            return "the drainer and the state disagree on whether " + node->name() + " drains";
    }
    return std::nullopt;
}

BrokenInvariant Periodic::broken_invariant(const state::StateView& applied) const {
    for (const auto& [key, watched] : watched_) {
        const state::JobPtr job = applied.job(key);
        if (!job || job->stop() || !job->has_periodic())
            return "job " + key.id + " is scheduled for launches that it no longer has";
        if (watched.due && launching_.contains(key))
            return "job " + key.id + " is scheduled again while its launch is in flight";
    }
    const auto is_launching = [&](const auto& one) { return launching_.contains(one.second.job); };
    if (flights_.size() != launching_.size() || !std::ranges::all_of(flights_, is_launching))
        return "the launching jobs differ from the launches in flight";
    if (!is_queue_of(due_, watched_, &Watched::due))
        return "the launch queue differs from the periodic jobs";
    return std::nullopt;
}

}  // namespace drover::control
