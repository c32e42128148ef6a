// Describes a job's records for the message of a failed check.
#pragma once

#include <string>

#include "sim/model/jobs/job_records.hpp"

namespace drover::sim {

// Each line begins with a line break. Only the newest allocations are listed.
[[nodiscard]] std::string records_text(const model::Fleet& fleet, const model::JobRecords& records);

}  // namespace drover::sim
