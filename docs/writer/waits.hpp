// Generates the table of waits in docs/guarantees.md.
#pragma once

#include <optional>
#include <string>

namespace drover::manual {

// Returns `page` with the current rows in the first table of its section on waits, or nothing if
// it has no such table.
[[nodiscard]] std::optional<std::string> with_current_waits(std::string page);

}  // namespace drover::manual
