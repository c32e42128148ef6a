// Copies a server's rows into the model's plain structures.
#pragma once

#include <map>

#include "engine/state/view.hpp"
#include "sim/model/jobs/job_records.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

// The model is slow, so the checks that use it during a run skip large and imported clusters.
[[nodiscard]] bool is_modelled(const World& world, const state::StateView& view);

class ModelReader final : public Part {
public:
    [[nodiscard]] model::Instance instance(const state::AllocationPtr& row) const;
    [[nodiscard]] model::Fleet fleet(const state::StateView& view) const;
    [[nodiscard]] model::JobRecords records(const state::StateView& view,
                                            const state::JobKey& key) const;

private:
    void add_allowances(model::Fleet& fleet, const state::StateView& view) const;

    // Unpacking a row costs more than most checks, so the result is cached while the row lives.
    mutable std::map<state::AllocationPtr, model::Instance> unpacked_;
    mutable std::size_t sweep_above_ = 0;
};

}  // namespace drover::sim
