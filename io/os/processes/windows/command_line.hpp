// A Windows program gets one command line and one block of variables. These functions make them.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

// Quotes the words so that the program's C library splits them again as they were. cmd.exe would
// interpret the arguments of a batch file, so its special characters are refused there. The
// last word of `cmd.exe /s /c` stays as it is, because cmd.exe knows no escapes.
[[nodiscard]] Result<std::wstring> command_line_of(const std::vector<std::string>& command);
// Of names that differ only in case, the last one counts.
[[nodiscard]] std::wstring environment_block(const std::vector<std::string>& variables);
[[nodiscard]] std::string with_backslashes(std::string path);

}  // namespace drover::drivers
