// HCL in its usual layout: two spaces a level, one space around operators, and the `=` signs and
// the comments of neighbouring lines aligned. Only blanks between tokens change. Strings, heredocs,
// comments, line ends and a byte-order mark stay as they are.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent::cli {

// The text is a job file or an agent's configuration. The error names the place in `filename`.
[[nodiscard]] Result<std::string> lay_out_hcl(std::string_view source, const std::string& filename);

}  // namespace drover::agent::cli
