// Text helpers that the output formats share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "docs/writer/program.hpp"

namespace drover::manual {

[[nodiscard]] std::string replaced(std::string text, std::string_view what, std::string_view by);

// Returns the sentence that lists the Nomad options that a command accepts and ignores.
[[nodiscard]] std::string ignored_options_text(const Command& command);

}  // namespace drover::manual
