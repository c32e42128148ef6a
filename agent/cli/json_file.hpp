// JSON files that people write. Whatever would lose a value in silence is an error here.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// True if the text begins with a brace, which no HCL file does. Lines of comments before it are
// skipped, so that the error is one about JSON.
[[nodiscard]] bool is_json_file(std::string_view text);

// Rejects text that is not UTF-8, and a key that an object has twice. An error names the file and
// the cause, and never a value.
[[nodiscard]] Result<schema::JsonValue> parse_json_file(const std::string& name,
                                                        std::string_view text);

}  // namespace drover::agent::cli
