// Rejects invalid UTF-8 before a command sends it. JSON encoding would silently replace the invalid
// bytes, and the servers would store a different name or password. Errors never quote the text.
#pragma once

#include "agent/cli/command.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// Checks a command's flags and arguments. Local file names are exempt and may hold any bytes.
[[nodiscard]] Result<void> check_argument_text(const Command& command, const Flags& flags);

// Serializes a request body. Fails, naming the field, if text from a file, standard input or the
// environment is not valid UTF-8.
[[nodiscard]] Result<std::string> request_body(const schema::JsonValue& body);

}  // namespace drover::agent::cli
