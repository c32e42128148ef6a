// Decides where a task's ${secret.NAME.KEY} references may stand, and substitutes their values.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/client/boundary.hpp"

namespace drover::templates {

using SecretValues = std::map<std::string, std::string>;  // by "secret.NAME.KEY"

// What a task's templates and secrets need to know about its job.
struct TaskOrigin {
    std::string namespace_, job, group;
    // Maps each variable of the `env` block to the secrets that it refers to, such as
    // "secret.db.password".
    std::map<std::string, std::set<std::string>> secrets_in_env{};
    std::set<std::string> secrets_in_config{};       // empty for a recovered task
    std::vector<std::string> tasks_with_services{};  // in the same group
};

[[nodiscard]] TaskOrigin origin_of(const client::StartTask& start);

// Fails if the job refers to a secret that no `secret` block provides.
[[nodiscard]] Result<void> check_secret_names(const TaskOrigin& origin, const SecretValues& values);

// Returns the environment variables that refer to secrets, with the values substituted.
[[nodiscard]] Result<std::map<std::string, std::string>> variables_with_secrets(
    const std::map<std::string, std::string>& environment, const TaskOrigin& origin,
    const SecretValues& values);

// Fails if an artifact refers to a secret, because artifacts are downloaded before secrets are
// read.
[[nodiscard]] Result<void> refuse_secrets_in_artifacts(const schema::Task& task);

}  // namespace drover::templates
