// What a stopped client has on its disk about its allocations and their tasks.
#pragma once

#include <filesystem>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::offline {

// `directory` is the data_dir, or the client's state_dir. Nothing in it changes.
[[nodiscard]] Result<schema::JsonValue> client_state(const std::filesystem::path& directory);

}  // namespace drover::agent::offline
