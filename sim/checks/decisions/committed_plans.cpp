#include "sim/checks/decisions/committed_plans.hpp"

#include <algorithm>

#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/plan_checker.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t plans_kept = 16;  // of one evaluation

// The node of each allocation that the plan stops, and of each that it places or updates.
struct PlanParts {
    explicit PlanParts(const schema::Plan& plan) : placements{placements_in(plan)} {
        for (const schema::NodeAllocations& node : plan.stops()) {
            for (const schema::Allocation& one : node.allocations())
                stops[one.id()] = node.node_id();
        }
        for (const schema::Allocation& one : placements) placed[one.id()] = one.node_id();
    }

    std::vector<schema::Allocation> placements;
    std::map<std::string, std::string> stops, placed;
};

const char* wrong_part(const schema::PlanResult& result, const schema::Plan& computed,
                       std::uint64_t view_index) {
    const PlanParts wanted{computed}, done{result.plan()};
    if (!std::ranges::includes(wanted.stops, done.stops) ||
        !std::ranges::includes(wanted.placed, done.placed))
        return "has a change that the scheduler has not made";
    const bool is_whole = wanted.stops == done.stops && wanted.placed == done.placed;
    for (const schema::Evaluation& one : result.evaluations()) {
        if (one.id() != result.plan().evaluation_id() || one.status() == "failed") continue;
        if (!is_whole) return "ends its evaluation, although it is committed only in part";
        // A follower may have planned on a newer state than the leader had asked for.
        if (one.snapshot_index() == 0 || one.snapshot_index() > view_index)
            return "names a state that it has not seen";
    }
    if (!is_whole && computed.all_at_once() &&
        (!done.stops.empty() || !done.placed.empty() || result.plan().has_deployment() ||
         !result.plan().deployment_updates().empty()))
        return "is committed in part, despite all_at_once";
    for (const schema::Allocation& one : wanted.placements) {
        const auto stop = wanted.stops.find(one.previous_allocation());
        if (stop == wanted.stops.end()) continue;
        const bool is_placed = done.placed.contains(one.id());
        const bool is_stopped = done.stops.contains(stop->first);
        if (is_placed && !is_stopped) return "places a replacement without its stop";
        if (!is_placed && is_stopped && stop->second == one.node_id())
            return "stops an allocation, although its node has refused the replacement";
    }
    return nullptr;
}

}  // namespace

void CommittedPlans::computed(const std::string& evaluation, std::uint64_t view_index,
                              const schema::Plan* plan) {
    std::vector<Computed>& plans = by_evaluation_[evaluation];
    if (plans.size() == plans_kept) plans.erase(plans.begin());
    plans.push_back(
        {view_index, plan != nullptr ? std::make_shared<schema::Plan>(*plan) : nullptr});
}

void CommittedPlans::check(const Commit& commit) {
    const schema::PlanResult& result = commit.entry.apply_plan();
    const auto plans = by_evaluation_.find(result.plan().evaluation_id());
    if (plans == by_evaluation_.end() ||
        commit.world.omits("committed-plans",
                           !std::ranges::all_of(plans->second, [](const Computed& one) {
                               return one.plan != nullptr;
                           })))
        return;
    const char* violation = nullptr;
    for (const Computed& one : plans->second) {
        violation = wrong_part(result, *one.plan, one.view_index);
        if (violation == nullptr) break;
    }
    const auto evaluation = commit.after.evaluation(state::to_uuid(plans->first));
    commit.require("records", violation == nullptr,
                   "a plan of job " + (evaluation ? evaluation->job_id() : ""),
                   violation != nullptr ? violation : "");
    if (evaluation && evaluation->status() == "complete") by_evaluation_.erase(plans);
}

}  // namespace drover::sim
