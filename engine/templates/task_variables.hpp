// Applies the variables that a task gets during its setup, from identities, tokens, secrets and
// templates, to its environment and its driver config.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/schema/task.pb.h"
#include "engine/templates/redaction.hpp"
#include "engine/templates/secret_references.hpp"

namespace drover::schema {
class Node;
}

namespace drover::templates {

struct InterpolatedTask {
    schema::Task task;
    std::map<std::string, std::string> environment;
    Redaction redaction{};  // applied to every message about the task
    SecretValues secrets{};
};

// Returns the task as it is before any setup step has changed it.
[[nodiscard]] InterpolatedTask interpolated_task(const client::StartTask& start,
                                                 const schema::Node& node,
                                                 const std::string& region);

// Also applies `prepared.secrets`. An added variable replaces one of the same name.
[[nodiscard]] Result<void> add_variables(const client::StartTask& start, const schema::Node& node,
                                         const std::string& region,
                                         std::map<std::string, std::string> added,
                                         InterpolatedTask& prepared);

// Returns the task's `secret` blocks with their paths and config interpolated.
[[nodiscard]] std::vector<schema::Secret> interpolated_secrets(
    const schema::Task& task, const schema::Node& node, const std::string& region,
    const std::map<std::string, std::string>& environment);

// Returns true if the task's secrets directory is to be a tmpfs.
[[nodiscard]] bool is_given_secrets(const schema::Task& task);

}  // namespace drover::templates
