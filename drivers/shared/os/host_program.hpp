// Finds host programs that drivers need, such as java or qemu, and queries their versions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::drivers {

// Searches the agent's PATH for the program. Returns an empty string if it is not found.
[[nodiscard]] std::string find_host_program(const std::string& name);
// Returns the sorted names of the programs in the agent's PATH that start with `beginning`.
[[nodiscard]] std::vector<std::string> host_programs(std::string_view beginning);
// Resolves all symlinks in the path. Returns an empty string if the target does not exist.
[[nodiscard]] std::string real_path(const std::string& path);
// Runs `program option` and returns its stdout and stderr, or an empty string on failure or
// timeout.
[[nodiscard]] std::string version_text(const std::string& program, const std::string& option);
// Returns the line with the given zero-based number.
[[nodiscard]] std::string line_of(const std::string& text, std::size_t number);

}  // namespace drover::drivers
