// Reads the allocations and tasks from the state store of a stopped client.
#pragma once

#include <filesystem>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::offline {

// `directory` is the agent's data_dir or the client's state_dir. The store is opened read-only.
[[nodiscard]] Result<schema::JsonValue> client_state(const std::filesystem::path& directory);

}  // namespace drover::agent::offline
