// When an allocation serves, as docs/guarantees.md defines it.
#pragma once

#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

[[nodiscard]] bool serves(const JobRecords& records, const Instance& one);

}  // namespace drover::sim::model
