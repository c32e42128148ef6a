// Reads a task's `secret` blocks from their providers, once per start.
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

using templates::SecretValues;

// Returns the secrets that are available so far. Blocks whose lookup has no value are skipped.
[[nodiscard]] Result<SecretValues> read_secrets(const std::vector<schema::Secret>& blocks,
                                                const TemplateSources& sources,
                                                lookups::LookupResolver& resolver);

}  // namespace drover::agent
