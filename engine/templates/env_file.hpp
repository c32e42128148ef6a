// Parses the NAME=value lines that a template with `env = true` renders.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::templates {

// Blank lines, a leading "export" and # comments are ignored. A value or a part of it may be
// quoted: single quotes are literal, and double quotes use JSON escapes, as toJSON writes them. The
// input is UTF-8 or UTF-16, with any line endings. Errors name the line but never show a value.
[[nodiscard]] Result<std::map<std::string, std::string>> parse_env(std::string_view bytes);

}  // namespace drover::templates
