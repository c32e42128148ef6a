// The multiregion block of a job: its rules, and the copy of the job that one region runs.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/job.pb.h"

namespace drover::jobspec {

inline constexpr int job_regions_max = 256;

// A job that the servers made from a periodic or parameterized one stays in its region.
[[nodiscard]] bool is_multiregion(const schema::Job& job);
// Returns null if the job does not list the region.
[[nodiscard]] const schema::MultiregionRegion* find_region(const schema::Job& job,
                                                           const std::string& name);
[[nodiscard]] Result<void> check_multiregion(const schema::Job& job);
// An invalid block is only a warning here, because a cluster without other regions ignores it.
[[nodiscard]] std::vector<std::string> multiregion_warnings(const schema::Job& job);

// Applies the region's count, datacenters, node pool and metadata. The job's rollout keeps the
// values that they replace.
[[nodiscard]] schema::Job job_for_region(schema::Job job, const schema::MultiregionRegion& region);
// Undoes job_for_region() for a copy of `stored`, so that one region's values do not reach the
// others. A value that was edited in the copy stays.
[[nodiscard]] schema::Job job_for_all_regions(schema::Job copy, const schema::Job& stored);

}  // namespace drover::jobspec
