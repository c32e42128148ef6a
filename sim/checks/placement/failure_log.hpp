// Remembers every failed allocation. One without a reschedule attempt needs no replacement, also
// after garbage collection has removed its row.
#pragma once

#include <map>
#include <vector>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class FailureLog final : public Part {
public:
    // Returns true if the failure is new.
    bool note(const state::AllocationPtr& row) {
        return rows_[state::job_of(*row)].insert_or_assign(row->id, row).second;
    }

    [[nodiscard]] std::vector<state::AllocationPtr> of(const state::JobKey& job) const {
        std::vector<state::AllocationPtr> rows;
        if (!rows_.contains(job)) return rows;
        for (const auto& [id, row] : rows_.at(job)) rows.push_back(row);
        return rows;
    }

private:
    std::map<state::JobKey, std::map<Uuid, state::AllocationPtr>> rows_;
};

}  // namespace drover::sim
