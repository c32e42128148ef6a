// The invariants of the leader's queues. See base/invariant.hpp.
#include <algorithm>

#include "engine/control/evaluations/blocked.hpp"
#include "engine/control/evaluations/broker.hpp"
#include "engine/control/evaluations/future.hpp"
#include "engine/control/evaluations/lanes.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/objects/statuses.hpp"

namespace drover::control {

BrokenInvariant Broker::broken_invariant() const {
    std::size_t ready = 0, pending = 0, holders = 0;
    for (const auto& [id, known] : known_) {
        const JobKey job = job_of(*known.evaluation);
        const auto holder = job_holder_.find(job);
        const bool holds_job = holder != job_holder_.end() && holder->second == id;
        if (holds_job) ++holders;
        if ((known.place == Place::ready || known.place == Place::out) && !holds_job)
            return "an evaluation of job " + job.id + " may be planned beside another one";
        if (known.timer.has_value() != (known.place == Place::waiting || known.place == Place::out))
            return "the timer of an evaluation does not match its state in the broker";
        if (known.place == Place::out && known.deliveries == 0)
            return "the delivery of an evaluation was not counted";
        if (known.place == Place::ready) {
            ++ready;
            if (!ready_.contains(ready_order(*known.evaluation)))
                return "a ready evaluation is not queued";
        }
        if (known.place != Place::pending) continue;
        ++pending;
        if (holder == job_holder_.end() || holds_job)
            return "an evaluation of job " + job.id + " waits behind no other one";
        if (!pending_.contains(job) || !pending_.at(job).contains(pending_order(*known.evaluation)))
            return "a pending evaluation is not queued";
    }
    for (const auto& [job, queue] : pending_) pending -= queue.size();
    if (ready != ready_.size() || pending != 0) return "the broker queues a stale evaluation";
    if (holders != job_holder_.size()) return "a removed evaluation still holds its job";
    if (!is_queue_of(timers_, known_, &Known::timer))
        return "the broker's timer queue differs from its evaluations";
    return std::nullopt;
}

BrokenInvariant BlockedEvaluations::broken_invariant(const state::StateView& applied) const {
    for (const auto& [id, blocked] : blocked_) {
        const EvaluationPtr stored = applied.evaluation(id);
        if (!stored || status_of(*stored) != schema::EvaluationStatus::blocked)
            return "evaluation " + id.text() + " is blocked in the leader, but not in the state";
        if (awaiting_.contains(id) || by_quota_.has_reservation(id))
            return "capacity is reserved for an evaluation that is blocked";
        for (const Ask& ask : blocked.asks) {
            if (ask.each.cpu_mhz < least_.cpu_mhz || ask.each.memory_mb < least_.memory_mb)
                return "a blocked evaluation needs less than the cached minimum";
        }
    }
    const auto is_blocked = [&](const Uuid& id) { return blocked_.contains(id); };
    std::size_t queued = 0;
    for (const auto& [job, id] : by_job_) {
        if (is_blocked(id) && !blocked_.at(id).needs_node) continue;
        ++queued;
        if (!is_blocked(id) || !order_.contains(order_of(*blocked_.at(id).evaluation)))
            return "the blocked evaluation of job " + job.id + " is not queued";
    }
    std::size_t indexed = by_job_.size();
    for (const auto& [node, ids] : by_node_) {
        if (!std::ranges::all_of(ids, is_blocked)) return "a node has a stale blocked evaluation";
        indexed += ids.size();
    }
    if (indexed != blocked_.size() || order_.size() != queued ||
        !std::ranges::all_of(unexplained_, is_blocked))
        return "the indexes of the blocked evaluations differ from them";
    for (const auto& [node, offer] : offers_) {
        for (const auto& [id, usage] : offer.awaited) {
            if (!awaiting_.contains(id) || awaiting_.at(id) != node)
                return "nothing will release the capacity that is reserved for an evaluation";
        }
    }
    if (!is_queue_of(changes_by_index_, changes_, &Change::index))
        return "the index of the changed nodes differs from them";
    if (!woken_.empty()) return "an unblocked evaluation has not reached the broker";
    return std::nullopt;
}

BrokenInvariant Lanes::broken_invariant() const {
    std::set<JobKey> jobs;
    std::set<Worker> busy;
    for (const auto& [work, run] : planning_) {
        jobs.insert(job_of(*run.evaluation));
        if (run.worker && !busy.insert(*run.worker).second) return "a worker computes two plans";
    }
    for (const Run& run : again_) {
        jobs.insert(job_of(*run.evaluation));
        if (run.worker || !run.nodes.is_all()) return "a repeated plan does not see all nodes";
    }
    if (jobs.size() != planning_.size() + again_.size()) return "a job has two plans in progress";
    if (planning_.size() > busy.size() + 1) return "the leader's own lane computes two plans";
    if (busy != workers_.busy()) return "the busy workers differ from those with a plan";
    return std::nullopt;
}

BrokenInvariant Future::broken_invariant(const state::StateView& applied) const {
    std::uint64_t last = applied.applied_index();
    for (const Pending& pending : pending_) {
        if (pending.index <= last) return "a proposal is out of order, or already applied";
        last = pending.index;
    }
    if (ahead_ &&
        (ahead_->applied_index() < applied.applied_index() || ahead_->applied_index() > last))
        return "the optimistic state is not between the applied state and the last proposal";
    return std::nullopt;
}

}  // namespace drover::control
