// Parses hand-written JSON files strictly. Input that would silently lose a value is an error.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// Returns true if the text starts with a brace, which an HCL file never does. Leading comment lines
// are skipped, so that JSON with comments gets a JSON error and not an HCL error.
[[nodiscard]] bool is_json_file(std::string_view text);

// Returns a hint about the first common mistake outside of strings, such as a comment or a trailing
// comma.
[[nodiscard]] std::string likely_json_mistake(std::string_view text);

// Rejects invalid UTF-8 and duplicate keys. Errors name the file and the cause, but never a value.
[[nodiscard]] Result<schema::JsonValue> parse_json_file(const std::string& name,
                                                        std::string_view text);

}  // namespace drover::agent::cli
