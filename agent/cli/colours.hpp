// Colours, where standard output is a terminal or the user asks for them.
#pragma once

#include <cstdint>
#include <string>

#include "agent/cli/flags.hpp"

namespace drover::agent::cli {

enum class Colour : std::uint8_t { bold = 1, red = 31, green = 32, yellow = 33 };

// Both escape their text, and their results go to raw_output().
[[nodiscard]] std::string painted(const Flags& flags, Colour colour, const std::string& words);
// The +, - and +/- that begin the lines of a job's difference.
[[nodiscard]] std::string painted_diff(const Flags& flags, const std::string& diff);

}  // namespace drover::agent::cli
