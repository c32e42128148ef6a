// What one case of a what-if has done to the servers and to each job.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/state/view.hpp"
#include "sim/what_if/instances.hpp"

namespace drover::sim {

struct JobOutcome {
    state::JobKey job;
    std::int64_t before{}, lowest{}, running{};
    // `missing` instances do not run in the end. The `blocked` ones among them fit on no node.
    std::int64_t missing{}, missing_before{}, blocked{}, preempted{};
    Duration degraded_for{};  // it had fewer instances than before, and fewer than it should have
    bool recovers{true};
    std::string reason{};
    std::map<Duration, std::int64_t> instances{};  // by the time since the change

    [[nodiscard]] std::int64_t newly_missing() const {
        return std::max<std::int64_t>(missing - missing_before, 0);
    }
};

struct WhatIfOutcome {
    std::string change;
    std::int64_t servers{}, servers_left{};
    bool has_settled{};
    Duration time{};
    std::vector<JobOutcome> jobs{};  // only the affected ones, the worst first
    std::vector<std::pair<Duration, std::string>> events{};

    [[nodiscard]] bool keeps_quorum() const { return servers_left > servers / 2; }
    [[nodiscard]] std::int64_t newly_missing() const;
    [[nodiscard]] bool survives() const {
        return keeps_quorum() && has_settled && newly_missing() == 0;
    }
    [[nodiscard]] bool is_worse_than(const WhatIfOutcome& other) const;
};

// Fills in `jobs`. The change was made at `began`, when the state was `before`.
void add_job_outcomes(WhatIfOutcome& outcome, const Instances& instances, Instant began,
                      const state::StateView& before, const state::StateView& after);

}  // namespace drover::sim
