// Distinguishes the allocations of a purged job from those of a later job with the same ID.
#pragma once

#include "engine/schema/job.pb.h"
#include "engine/state/types.hpp"

namespace drover::state {

// Such an allocation stays in the state until garbage collection, but does not count towards `job`.
[[nodiscard]] inline bool is_of_purged_job(const AllocationRow& row, const schema::Job& job) {
    return row.body.job_create_index() < job.create_index();
}

}  // namespace drover::state
