// Draws the requests of tenants.
#pragma once

#include "sim/script/workloads/tenants/chooser.hpp"

namespace drover::sim {

// ---- job_writes.cpp and data_writes.cpp: writes that concern only the tenants' own objects

[[nodiscard]] schema::Job draw_tenant_job(const Chooser& choose, const std::string& id);
[[nodiscard]] schema::Request draw_job_write(const Chooser& choose);
[[nodiscard]] schema::Request draw_variable_write(const Chooser& choose);
// Writes a namespace, a node pool, or a setting that has no effect.
[[nodiscard]] schema::Request draw_cluster_write(const Chooser& choose);

// ---- acl_writes.cpp

[[nodiscard]] std::string draw_capability(const Chooser& choose);
[[nodiscard]] schema::Request draw_acl_write(const Chooser& choose);
// Returns one of the paths of a task's own variables, or a path that only resembles one.
[[nodiscard]] std::string draw_task_path(const Chooser& choose);

// ---- probes.cpp: requests of any kind that change nothing

[[nodiscard]] schema::Request draw_query(const Chooser& choose);
[[nodiscard]] schema::Request draw_checked_write(const Chooser& choose);

}  // namespace drover::sim
