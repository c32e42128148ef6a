// Works out the state of a job, and the causes that keep it from being as it should be.
#pragma once

#include <map>
#include <string_view>

#include "engine/views/causes/cause_set.hpp"
#include "engine/views/causes/placement_causes.hpp"
#include "engine/views/waits/quota_shortage.hpp"

namespace drover::views {

struct Diagnosis {
    // failing, waiting, updating, running, idle, complete or stopped
    std::string_view state;
    CauseSet causes;
    std::map<std::string_view, schema::GroupStatus> groups;
    std::int64_t running{}, serving{}, desired{}, outdated{};
    std::int64_t down_since{};  // the earliest one of its groups; 0 if none is down
    // A periodic or parameterized job stands for its live children and its latest one.
    std::int64_t children{}, last_run{};
};

[[nodiscard]] bool is_parent(const schema::Job& job);

// The result refers to the job and the view. The time is linear in the job's allocations, plus one
// pass over the nodes for each of the first few groups that are not placed. A caller with many
// jobs passes `quotas`, so that the queue of a quota is read only once.
[[nodiscard]] Diagnosis diagnose(const state::StateView& view, const state::JobPtr& job,
                                 Amounts amounts, QuotaShortages* quotas = nullptr);

// Returns all waits of the job's own allocations and evaluations. The job may have been purged.
[[nodiscard]] std::vector<schema::Wait> waits_of(const state::StateView& view,
                                                 const state::JobKey& key, Amounts amounts,
                                                 QuotaShortages* quotas = nullptr);

}  // namespace drover::views
