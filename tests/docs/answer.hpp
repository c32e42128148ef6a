// Compares a command's output with the output that a page shows, ignoring times and IDs.
#pragma once

#include <string>
#include <vector>

namespace drover::docs {

// Returns the first line of `shown` that is missing from `printed` or out of order there. Returns
// an empty string if all lines are found.
[[nodiscard]] std::string missing_line(const std::vector<std::string>& shown,
                                       const std::string& printed);

// Returns true if the command only reads state, so that the test may retry it.
[[nodiscard]] bool is_read_only(const std::string& command);

}  // namespace drover::docs
