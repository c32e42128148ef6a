// A ranking's spread counts all allocations of its group. This class takes out those that will be
// replaced: canaries are spread among themselves, and a surge's old allocation does not count.
// One plan may have several rankings for a group, one for each version and each own volume.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/scheduler/placement/ranking.hpp"
#include "engine/scheduler/reconcile/reconcile.hpp"

namespace drover::scheduler {

class SpreadCorrections {
public:
    SpreadCorrections(const state::StateView& view, const Fleet& fleet, state::JobPtr job)
        : view_{view}, fleet_{fleet}, job_{std::move(job)} {}

    // Corrects a new ranking, and keeps it correct until it is removed.
    void add(Ranking& ranking, bool is_for_canaries);
    void remove(const Ranking& ranking);

    // begin() precedes the choice of a node. `node` is null if the placement has found none.
    void begin(const Placement& placement);
    void end(const Placement& placement, const state::NodePtr& node);

private:
    struct Group {
        std::vector<Ranking*> for_canaries, for_others;
        std::vector<state::NodePtr> new_canaries;  // the nodes of this plan's canaries
        std::vector<state::AllocationPtr> surged;  // what this plan's surges will replace
    };

    [[nodiscard]] std::vector<state::AllocationPtr> staying(const std::string& group) const;
    void count(Ranking& ranking, const state::AllocationPtr& row, int delta) const;

    const state::StateView& view_;
    const Fleet& fleet_;
    state::JobPtr job_;
    std::map<std::string, Group> groups_;
};

}  // namespace drover::scheduler
