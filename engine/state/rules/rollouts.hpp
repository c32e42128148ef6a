// Says how a stored job takes part in a multiregion rollout.
#pragma once

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"

namespace drover::state {

// True for a version that was registered in all regions together. A version that one region makes
// by itself, by scaling, stopping or rolling back, has a higher number and deploys at once.
[[nodiscard]] inline bool is_coordinated(const schema::Job& job) {
    const schema::MultiregionRollout& rollout = job.multiregion().rollout();
    return !rollout.id().empty() && rollout.version() == job.version();
}

// True until the version's multiregion deployment has succeeded. Only services have one.
[[nodiscard]] inline bool needs_multiregion_deployment(const schema::Job& job) {
    return is_coordinated(job) && job.multiregion().regions_size() > 1 &&
           type_of(job) == schema::JobType::service && !job.stable() && !job.stop() &&
           std::ranges::any_of(job.task_groups(), [](const schema::TaskGroup& group) {
               return group.count() > 0 && group.update().max_parallel() > 0;
           });
}

// True if the job's region is not among the first max_parallel ones.
[[nodiscard]] inline bool starts_after_other_regions(const schema::Job& job) {
    const auto& regions = job.multiregion().regions();
    const auto own = std::ranges::find(regions, job.region(), &schema::MultiregionRegion::name);
    const std::int32_t parallel = job.multiregion().strategy().max_parallel();
    return parallel > 0 && own - regions.begin() >= parallel;
}

}  // namespace drover::state
