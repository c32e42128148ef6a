// Lists the jobs that use a quota, and those that wait for room in it.
#pragma once

#include <functional>
#include <vector>

#include "engine/state/quotas/ledger.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

inline constexpr std::size_t quota_jobs_max = 100;  // in each list

// Returns one blocked evaluation of each job that waits, in the order in which they get room.
[[nodiscard]] std::vector<EvaluationPtr> quota_queue(const StateView& view,
                                                     const std::string& quota);

struct QuotaJobs {
    google::protobuf::RepeatedPtrField<schema::QuotaJob> users;  // the largest first
    google::protobuf::RepeatedPtrField<schema::QuotaJob> waiters;
};
[[nodiscard]] QuotaJobs quota_jobs(const StateView& view, const schema::QuotaSpec& quota,
                                   const std::function<bool(const schema::QuotaJob&)>& is_visible);

}  // namespace drover::state
