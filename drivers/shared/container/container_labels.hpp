// Labels containers with their allocation, task and node. The labels survive agent restarts, and
// users can filter by them.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/container/runtime/json.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Returns the identifying labels, plus the optional Nomad labels that match a glob in `extra` (such
// as "task*"): job_id, job_name, task_group_name, task_name, namespace, node_id, node_name and
// parent_job_id.
[[nodiscard]] ConfigValue::Object labels_of(const TaskSpec& spec,
                                            const std::vector<std::string>& extra);
[[nodiscard]] std::string attempt_text(const TaskSpec& spec);

// Both functions compare `spec` with the labels in the runtime's inspect response.
[[nodiscard]] bool belongs_to(const ConfigValue& container, const TaskSpec& spec);
[[nodiscard]] bool is_attempt(const ConfigValue& container, const TaskSpec& spec);

constexpr const char* label_of_allocation = "com.hashicorp.nomad.alloc_id";
constexpr const char* label_of_node = "drover.node_id";

}  // namespace drover::drivers
