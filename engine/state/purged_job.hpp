// Tells the allocations of a purged job from those of a later job with the same id.
#pragma once

#include "engine/schema/job.pb.h"
#include "engine/state/types.hpp"

namespace drover::state {

// Such an allocation stays in the state until garbage collection, and counts for nothing in `job`.
[[nodiscard]] inline bool is_of_purged_job(const AllocationRow& row, const schema::Job& job) {
    return row.body.job_create_index() < job.create_index();
}

}  // namespace drover::state
