// Colours the output if standard output is a terminal or the user forces colours.
#pragma once

#include <cstdint>
#include <string>

#include "agent/cli/flags.hpp"

namespace drover::agent::cli {

enum class Colour : std::uint8_t { bold = 1, red = 31, green = 32, yellow = 33 };

// Returns the text escaped and coloured. Write the result to raw_output(), not to std::cout.
[[nodiscard]] std::string painted(const Flags& flags, Colour colour, const std::string& words);
// Like painted(), but colours only the +, - and +/- that start the lines of a job diff.
[[nodiscard]] std::string painted_diff(const Flags& flags, const std::string& diff);

}  // namespace drover::agent::cli
