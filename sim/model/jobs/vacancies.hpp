// Finds the allocations that a group lacks, and when each of them is due.
#pragma once

#include <cstdint>
#include <string>

#include "sim/model/jobs/obligations.hpp"

namespace drover::sim::model {

[[nodiscard]] Obligations vacancies_of(const Fleet& fleet, const JobRecords& records,
                                       const schema::TaskGroup& group);
// A group places nothing until its unreachable nodes have had their `stop_on_client_after`.
[[nodiscard]] WallTime end_of_stop_waits(const JobRecords& records, const schema::TaskGroup& group);
[[nodiscard]] std::string instance_name(const schema::Job& job, const schema::TaskGroup& group,
                                        std::int32_t index);

}  // namespace drover::sim::model
