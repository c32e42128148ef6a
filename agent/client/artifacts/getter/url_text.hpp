// Helpers that encode, decode and split URLs.
#pragma once

#include <string>
#include <string_view>

namespace drover::agent::fetch {

// A plus sign stays a plus sign in a path, and becomes a space in a query.
[[nodiscard]] std::string decode_path(std::string_view text);
[[nodiscard]] std::string decode_query(std::string_view text);

// Escapes every character except the unreserved ones of RFC 3986 and those in `plain`.
[[nodiscard]] std::string percent_encode(std::string_view text, std::string_view plain = {});

// Escapes characters that users often leave unescaped, such as spaces in the path and "@" in a
// password. Use it only for requests: messages must keep the job's spelling, so that redaction
// recognizes secrets.
[[nodiscard]] std::string escaped_url(const std::string& url);

// Returns the decoded last segment of the path, or "artifact" if that is not a valid file name.
[[nodiscard]] std::string name_in_url(const std::string& url);

// Converts only ASCII letters.
[[nodiscard]] std::string lower_case(std::string text);

}  // namespace drover::agent::fetch
