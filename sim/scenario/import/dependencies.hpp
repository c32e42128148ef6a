// Finds what a task's templates read. An import keeps the names of services, and no text.
#pragma once

#include <set>
#include <string>

#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::sim {

inline constexpr const char* dependencies_meta_key = "simulated_dependencies";

// The name "*" stands for a service that a template does not name literally. A
// sidecar of `group` reads its upstreams.
[[nodiscard]] std::set<std::string> services_read_by(const schema::Task& task,
                                                     const schema::TaskGroup& group = {});
// Returns the paths without which the task waits. Those behind nomadVarExists are left out.
[[nodiscard]] std::set<std::string> variables_needed_by(const schema::Task& task);

}  // namespace drover::sim
