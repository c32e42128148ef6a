// Generates the table of ACL rights in docs/guides/access-control.md.
#pragma once

#include <optional>
#include <string>

namespace drover::manual {

// Returns `page` with the current rows in its table of rights, or nothing if it has no such table.
[[nodiscard]] std::optional<std::string> with_current_rights(std::string page);

}  // namespace drover::manual
