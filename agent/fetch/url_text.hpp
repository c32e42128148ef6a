// Percent-encoding of the parts of a URL.
#pragma once

#include <string>
#include <string_view>

namespace drover::agent::fetch {

// A plus sign is itself in a path, and a blank in a query.
[[nodiscard]] std::string decode_path(std::string_view text);
[[nodiscard]] std::string decode_query(std::string_view text);

// Escapes all but the unreserved characters of RFC 3986 and those in `plain`.
[[nodiscard]] std::string percent_encode(std::string_view text, std::string_view plain = {});

}  // namespace drover::agent::fetch
