// Labels tell whose a container is: they outlive the agent, and people filter by them.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/container/json.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Those that Nomad gives as well, as far as one of the globs ("task*") names them: job_id,
// job_name, task_group_name, task_name, namespace, node_id, node_name, parent_job_id.
[[nodiscard]] ConfigValue::Object labels_of(const TaskSpec& spec,
                                            const std::vector<std::string>& extra);
[[nodiscard]] std::string attempt_text(const TaskSpec& spec);

// Of a container as the engine describes it.
[[nodiscard]] bool belongs_to(const ConfigValue& container, const TaskSpec& spec);
[[nodiscard]] bool is_attempt(const ConfigValue& container, const TaskSpec& spec);

constexpr const char* label_of_allocation = "com.hashicorp.nomad.alloc_id";
constexpr const char* label_of_node = "drover.node_id";

}  // namespace drover::drivers
