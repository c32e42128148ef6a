// Formats HCL canonically: two spaces per indentation level, one space around operators, and
// aligned `=` signs and comments in consecutive lines. Only whitespace between tokens changes.
// Strings, heredocs, comments, line endings and a byte-order mark are preserved.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

// Formats a job file or an agent configuration. A syntax error gives its position in `filename`.
[[nodiscard]] Result<std::string> lay_out_hcl(std::string_view source, const std::string& filename);

}  // namespace drover::agent::cli
