// See blocked_evaluations.hpp.
#include "sim/checkers/blocked_evaluations.hpp"

#include <utility>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/rules/csi.hpp"
#include "sim/checkers/dry_run.hpp"
#include "sim/checkers/placement/stored_job.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration blocked_check_interval = std::chrono::seconds{2};

// Otherwise an evaluation that is under way may still take the capacity, or pass it on.
bool has_only_blocked_work(const ServerProcess& server) {
    const control::Leader* const leader = server.leader_work();
    if (leader == nullptr || server.view().applied_index() < server.last_index().value())
        return false;
    for (const auto& one : server.view().tables().derived.waiting_by_job.all()) {
        if (!leader->blocked().knows(control::id_of(*one))) return false;
    }
    return true;
}

// The evaluation is unblocked when that claim ends. An earlier placement would only wait for it.
bool awaits_ending_claim(const state::StateView& view, const schema::Allocation& placed) {
    for (const auto& binding : placed.allocated_resources().shared().volumes()) {
        for (const auto& attachment : state::attachments_of(
                 view.tables(), {placed.namespace_(), binding.csi().volume_id()})) {
            for (const schema::CsiClaim& claim : attachment->claims()) {
                const state::AllocationPtr row = view.allocation(state::to_uuid(claim.alloc_id()));
                if (row && row->terminal()) return true;
            }
        }
    }
    return false;
}

// Replacements are left out, because they may wait for a deployment or a delay as well.
std::string possible_placement(const state::StateView& view, const schema::Job& job, WallTime now) {
    const schema::SchedulerOutput output = dry_run(view, job, now);
    if (!output.plan().stops().empty()) return {};
    for (const auto& node : output.plan().placements()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (one.previous_allocation().empty() && !view.allocation(state::to_uuid(one.id())) &&
                !awaits_ending_claim(view, one))
                return one.name() + " fits on " + one.node_name();
        }
    }
    return {};
}

}  // namespace

void BlockedEvaluationChecker::check(World& world) {
    if (!world.scenario.has_job_files) return;
    const ServerProcess* const server = world.leader();
    if (server == nullptr || server->paused(world.now()) || !has_only_blocked_work(*server))
        return suspects_.clear();
    const state::StateView& view = server->view();
    if (world.now() < next_check_ || (suspects_.empty() && view.applied_index() == checked_index_))
        return;
    next_check_ = world.now() + blocked_check_interval;
    checked_index_ = view.applied_index();
    const std::set<Uuid> earlier = std::exchange(suspects_, {});
    for (const auto& one : view.tables().derived.waiting_by_job.all()) {
        const state::JobPtr job = view.job(control::job_of(*one));
        // A timer retries an evaluation whose plans were rejected.
        if (!job || runs_on_every_node(*job) || one->triggered_by() == "max-plan-attempts")
            continue;
        const std::string placement = possible_placement(view, *job, world.wall());
        if (placement.empty()) continue;
        suspects_.insert(control::id_of(*one));
        if (earlier.contains(control::id_of(*one)))
            world.fail("blocked", "the evaluation of job " + job->id() +
                                      " stays blocked, although " + placement);
    }
}

}  // namespace drover::sim
