// Rejects text that is not UTF-8 before a command sends it. JSON would replace such bytes in
// silence, and so store another name or password than the user gave. No error quotes the text.
#pragma once

#include "agent/cli/command.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// Names of local files may hold any bytes.
[[nodiscard]] Result<void> check_argument_text(const Command& command, const Flags& flags);

// For text from files, standard input and the environment. The error names the member.
[[nodiscard]] Result<std::string> request_body(const schema::JsonValue& body);

}  // namespace drover::agent::cli
