// Reads a task's `secret` blocks once per start, and substitutes the values for ${secret.NAME.KEY}
// in the task's `env` and `config`.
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

// Returns the names of all ${secret...} references in `text`.
[[nodiscard]] std::set<std::string> secret_names_in(std::string_view text);

// Returns the secrets that are available so far. Blocks whose lookup has no value are skipped.
[[nodiscard]] Result<SecretValues> read_secrets(const std::vector<schema::Secret>& blocks,
                                                const TemplateSources& sources,
                                                lookups::LookupResolver& resolver);

// Fails if the job refers to a secret that no `secret` block provides.
[[nodiscard]] Result<void> check_secret_names(const TaskOrigin& origin, const SecretValues& values);

// Returns the environment variables that refer to secrets, with the values substituted.
[[nodiscard]] Result<std::map<std::string, std::string>> variables_with_secrets(
    const std::map<std::string, std::string>& environment, const TaskOrigin& origin,
    const SecretValues& values);

// Fails if an artifact refers to a secret, because artifacts are downloaded before secrets are
// read.
[[nodiscard]] Result<void> refuse_secrets_in_artifacts(const schema::Task& task);

}  // namespace drover::agent
