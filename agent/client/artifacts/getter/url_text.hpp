// The parts of a URL as text.
#pragma once

#include <string>
#include <string_view>

namespace drover::agent::fetch {

// A plus sign is itself in a path, and a blank in a query.
[[nodiscard]] std::string decode_path(std::string_view text);
[[nodiscard]] std::string decode_query(std::string_view text);

// Escapes all but the unreserved characters of RFC 3986 and those in `plain`.
[[nodiscard]] std::string percent_encode(std::string_view text, std::string_view plain = {});

// Escapes what people leave unescaped: blanks and the like in the path, and "@" in a password. It
// is for requests only. Messages keep the job's spelling, by which secrets in them are recognised.
[[nodiscard]] std::string escaped_url(const std::string& url);

// The last element of the path, decoded; "artifact" where that is no name of a file.
[[nodiscard]] std::string name_in_url(const std::string& url);

// Only ASCII letters change.
[[nodiscard]] std::string lower_case(std::string text);

}  // namespace drover::agent::fetch
