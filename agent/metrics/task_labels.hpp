// The metric labels of jobs and tasks, including those that come from `meta`.
#pragma once

#include <string>

#include "agent/metrics/series.hpp"

namespace drover::schema {
class Job;
}
namespace drover::agent {
struct Telemetry;
}

namespace drover::agent::metrics {

// Adds `parent_id`, and `dispatch_id` or `periodic_id`, if the job is a child job.
void add_parent_labels(const schema::Job& job, Labels& labels);

// Adds the allowed `meta` keys of the job, the group and the task; the innermost value wins. Keys
// are converted to valid label names, and never replace another label.
void add_meta_labels(const schema::Job& job, const std::string& group, const std::string& task,
                     const Telemetry& telemetry, Labels& labels);

}  // namespace drover::agent::metrics
