// Formats rows of text as aligned columns for a terminal.
#pragma once

#include <string>
#include <vector>

namespace drover::sim {

using Table = std::vector<std::vector<std::string>>;

// Control characters in the cells are escaped.
[[nodiscard]] std::string table_text(Table rows);

}  // namespace drover::sim
