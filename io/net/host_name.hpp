// Parses DNS host names into their labels.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover::io {

using HostName = std::vector<std::string>;  // the labels, without the root

// Returns the labels in lower case, or nothing if the text is not a host name. A label consists of
// letters, digits, hyphens and underscores. The text may end in a dot.
[[nodiscard]] std::optional<HostName> parse_host_name(std::string_view text);

}  // namespace drover::io
