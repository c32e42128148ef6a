// See plan_memory.hpp.
#include "engine/scheduler/placement/plan_memory.hpp"

#include <algorithm>
#include <utility>

#include "engine/scheduler/placement/ranking_key.hpp"

namespace drover::scheduler {
namespace {

constexpr std::size_t kept_max = 16;

// All that a group's ranking follows from while none of its allocations is placed; empty where it
// is not worth keeping: how a group is spread, and which ports, devices and cores are free, differs
// from job to job.
std::string what_it_asks(const GroupShape& shape, const PlanInputs& inputs) {
    if (shape.asks_ports() || shape.asks_units() || !shape.spreads.empty() ||
        !shape.distinct_properties.empty() || !shape.volume_suffix.empty() ||
        !shape.dynamic_volumes.empty()) {
        return {};
    }
    return ranking_key(*shape.job, *shape.group) +
           (inputs.algorithm == Algorithm::binpack ? 'b' : 's') +
           (inputs.memory_oversubscription ? 'o' : '-');
}

}  // namespace

Fleet& PlanMemory::begin(const state::StateView& view, const state::JobKey& job,
                         std::uint64_t order, NodePart part) {
    ++run_;
    if (fleet_ && order == order_ && part == part_ && fleet_->can_go_on_with(view)) {
        fleet_->go_on_with(view, job);
        return *fleet_;
    }
    kept_.clear();
    order_ = order;
    part_ = part;
    return fleet_.emplace(view, job, order, part);
}

Ranking& PlanMemory::ranking(GroupShape shape, const PlanInputs& inputs) {
    const std::string key = what_it_asks(shape, inputs);
    const auto known = key.empty() ? kept_.end() : kept_.find(key);
    if (known != kept_.end() && known->second.used_in != run_) {
        known->second.used_in = run_;
        known->second.ranking.serve(std::move(shape));
        return known->second.ranking;
    }
    if (key.empty() || known != kept_.end() || !has_room()) {
        return of_this_run_.emplace_back(*fleet_, std::move(shape), inputs.algorithm);
    }
    return kept_.try_emplace(key, Kept{Ranking{*fleet_, std::move(shape), inputs.algorithm}, run_})
        .first->second.ranking;
}

// Makes it by forgetting the oldest, but for those that this run has in its hands.
bool PlanMemory::has_room() {
    if (kept_.size() < kept_max) return true;
    const auto oldest = std::min_element(
        kept_.begin(), kept_.end(),
        [](const auto& a, const auto& b) { return a.second.used_in < b.second.used_in; });
    if (oldest->second.used_in == run_) return false;
    kept_.erase(oldest);
    return true;
}

void PlanMemory::let_go_of(const Ranking& ranking) {
    of_this_run_.remove_if([&ranking](const Ranking& one) { return &one == &ranking; });
}

void PlanMemory::end() {
    of_this_run_.clear();
    if (fleet_) fleet_->let_go_of_view();
}

}  // namespace drover::scheduler
