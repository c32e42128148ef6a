// The invariants of the leader as a whole. See base/invariant.hpp.
#include "engine/control/leader/leader.hpp"
#include "engine/schema/evaluation.pb.h"

namespace drover::control {

BrokenInvariant Leader::broken_invariant(const state::StateView& applied) const {
    std::size_t in_broker = 0;
    for (const EvaluationPtr& evaluation : applied.tables().derived.waiting_by_job.all()) {
        const Uuid id = id_of(*evaluation);
        if (!broker_.knows(id)) continue;
        if (blocked_.knows(id)) return "evaluation " + id.text() + " is both queued and blocked";
        ++in_broker;
    }
    if (in_broker != broker_.known_count()) return "the broker holds an evaluation that has ended";
    if (auto broken = blocked_.broken_invariant(applied)) return broken;
    if (auto broken = future_.broken_invariant(applied)) return broken;
    if (auto broken = drainer_.broken_invariant(applied)) return broken;
    if (auto broken = periodic_.broken_invariant(applied)) return broken;
    return first_broken(broker_, lanes_, heartbeats_, fences_, deployments_, surges_);
}

}  // namespace drover::control
