// "An allocation counts until it has ended, and a replacement that is due keeps its room."
#pragma once

#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

// Returns the claims of all allocations of the job, also after its purge.
[[nodiscard]] QuotaClaims quota_claims_of(const Fleet& fleet, const JobRecords& records);

}  // namespace drover::sim::model
