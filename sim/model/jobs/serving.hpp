// When an allocation serves, as docs/guarantees.md defines it.
#pragma once

#include "sim/model/jobs/job_records.hpp"

namespace drover::sim::model {

// Its latest process has got the signal to end.
[[nodiscard]] bool is_being_killed(const schema::TaskState& task);
[[nodiscard]] bool serves(const JobRecords& records, const Instance& one);

}  // namespace drover::sim::model
