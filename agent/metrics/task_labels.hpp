// The labels of jobs and tasks, among them those that come from `meta`.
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

// Adds `parent_id`, and `dispatch_id` or `periodic_id`, where the job is a child.
void add_parent_labels(const schema::Job& job, Labels& labels);

// Adds the allowed keys of the job's, the group's and the task's `meta`; the innermost wins. Keys
// are users' text: they become valid names of labels, and never take the place of another label.
void add_meta_labels(const schema::Job& job, const std::string& group, const std::string& task,
                     const Telemetry& telemetry, Labels& labels);

}  // namespace drover::agent::metrics
