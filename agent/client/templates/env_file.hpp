// Lines of NAME=value, as templates with `env = true` give them.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent {

// Blank lines, a leading "export" and what follows a # do not count. A value, or parts of it, may
// stand in quotes: single ones keep everything as it is, double ones are those of JSON, as toJSON
// writes them. It is UTF-8 or UTF-16, with any line ends. Errors name the line, never a value.
[[nodiscard]] Result<std::map<std::string, std::string>> parse_env(std::string_view bytes);

}  // namespace drover::agent
