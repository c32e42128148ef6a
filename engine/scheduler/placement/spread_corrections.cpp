#include "engine/scheduler/placement/spread_corrections.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {
namespace {

// A live surge that this one replaces has already taken the old allocation out of the spread.
bool is_first_surge(const Placement& placement) {
    return placement.surge_for && (!placement.previous || placement.previous->terminal());
}

}  // namespace

void SpreadCorrections::add(Ranking& ranking, bool is_for_canaries) {
    if (ranking.shape().spreads.empty()) return;
    const std::string& name = ranking.shape().name;
    Group& group = groups_[name];
    if (is_for_canaries) {
        group.for_canaries.push_back(&ranking);
        ranking.spread_among(group.new_canaries);
        for (const auto& row : staying(name)) {
            if (row->body.deployment_status().canary()) count(ranking, row, +1);
        }
        return;
    }
    group.for_others.push_back(&ranking);
    if (!group.surged.empty()) SOMETIMES("scheduler.surges_in_two_rankings");
    for (const auto& old : group.surged) count(ranking, old, -1);
    const schema::TaskGroup* const spec = state::indexed_group(job_, name);
    if (spec == nullptr || (spec->update().max_surge() == 0 && spec->migrate().max_surge() == 0))
        return;
    for (const auto& row : staying(name)) {
        if (state::is_surge(*row))
            count(ranking, view_.allocation(state::to_uuid(row->body.surge_for())), -1);
    }
}

void SpreadCorrections::remove(const Ranking& ranking) {
    const auto group = groups_.find(ranking.shape().name);
    if (group == groups_.end()) return;
    std::erase(group->second.for_canaries, &ranking);
    std::erase(group->second.for_others, &ranking);
}

void SpreadCorrections::begin(const Placement& placement) {
    if (!is_first_surge(placement)) return;
    for (Ranking* const ranking : groups_[placement.group].for_others)
        count(*ranking, placement.surge_for, -1);
}

void SpreadCorrections::end(const Placement& placement, const state::NodePtr& node) {
    if (groups_.empty() && !placement.canary) return;
    Group& group = groups_[placement.group];
    if (!node) {
        if (!is_first_surge(placement)) return;
        for (Ranking* const ranking : group.for_others) count(*ranking, placement.surge_for, +1);
        return;
    }
    if (placement.surge_for) group.surged.push_back(placement.surge_for);
    if (placement.canary) return group.new_canaries.push_back(node);
    if (!group.for_canaries.empty()) SOMETIMES("scheduler.old_version_placed_among_canaries");
    for (Ranking* const ranking : group.for_canaries) ranking->count_in_spread(*node, -1);
}

std::vector<state::AllocationPtr> SpreadCorrections::staying(const std::string& group) const {
    std::vector<state::AllocationPtr> rows;
    for (const auto& row : view_.allocations_of(state::key_of(*job_))) {
        if (!row->terminal() && row->body.task_group() == group && !fleet_.is_stopped(row->id))
            rows.push_back(row);
    }
    return rows;
}

void SpreadCorrections::count(Ranking& ranking, const state::AllocationPtr& row, int delta) const {
    if (!row) return;
    if (const auto node = view_.node(row->node_id)) ranking.count_in_spread(*node, delta);
}

}  // namespace drover::scheduler
