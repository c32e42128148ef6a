#include "drivers/shared/container/container_labels.hpp"

#include <fnmatch.h>

#include <algorithm>

namespace drover::drivers {
namespace {

constexpr const char* label_of_task = "drover.task";
constexpr const char* label_of_attempt = "drover.attempt";

}  // namespace

std::string attempt_text(const TaskSpec& spec) {
    return spec.attempt ? std::to_string(*spec.attempt) : "any";
}

ConfigValue::Object labels_of(const TaskSpec& spec, const std::vector<std::string>& extra) {
    ConfigValue::Object labels{{label_of_allocation, spec.alloc_id},
                               {label_of_node, spec.node_id},
                               {label_of_task, spec.task},
                               {label_of_attempt, attempt_text(spec)}};
    const std::pair<const char*, const std::string*> offered[]{
        {"job_id", &spec.job_id},          {"job_name", &spec.job_name},
        {"task_group_name", &spec.group},  {"task_name", &spec.task},
        {"namespace", &spec.namespace_id}, {"node_id", &spec.node_id},
        {"node_name", &spec.node_name},    {"parent_job_id", &spec.parent_job_id}};
    for (const auto& [name, value] : offered) {
        const bool wanted = std::any_of(extra.begin(), extra.end(), [&](const std::string& glob) {
            return ::fnmatch(glob.c_str(), name, 0) == 0;
        });
        if (wanted && !value->empty()) labels["com.hashicorp.nomad." + std::string{name}] = *value;
    }
    return labels;
}

bool belongs_to(const ConfigValue& container, const TaskSpec& spec) {
    const std::string task = text_in(container, {"Config", "Labels", label_of_task});
    return text_in(container, {"Config", "Labels", label_of_allocation}) == spec.alloc_id &&
           (task == spec.task || task.empty());  // Nomad's containers lack this label
}

bool is_attempt(const ConfigValue& container, const TaskSpec& spec) {
    const std::string attempt = text_in(container, {"Config", "Labels", label_of_attempt});
    return spec.attempt && attempt == attempt_text(spec);
}

}  // namespace drover::drivers
