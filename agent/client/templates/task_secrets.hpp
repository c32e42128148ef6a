// The `secret` blocks of a task: read once for each start, and put where its `env` and `config` say
// ${secret.NAME.KEY}.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/templates/task_origin.hpp"
#include "agent/client/templates/template_sources.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

using SecretValues = std::map<std::string, std::string>;  // by "secret.NAME.KEY"

// The names that begin with "secret." and stand in ${...}.
[[nodiscard]] std::set<std::string> secret_names_in(std::string_view text);

// The values of those blocks that the asker has an answer for.
[[nodiscard]] Result<SecretValues> read_secrets(const std::vector<schema::Secret>& blocks,
                                                const TemplateSources& sources,
                                                lookups::Asker& asker);

// Refuses a name that the job uses and that no block gives.
[[nodiscard]] Result<void> check_secret_names(const TaskOrigin& origin, const SecretValues& values);

// Those variables of the environment that name secrets, with the values in place.
[[nodiscard]] Result<std::map<std::string, std::string>> variables_with_secrets(
    const std::map<std::string, std::string>& environment, const TaskOrigin& origin,
    const SecretValues& values);

// Downloads come before secrets are read.
[[nodiscard]] Result<void> refuse_secrets_in_artifacts(const schema::Task& task);

}  // namespace drover::agent
