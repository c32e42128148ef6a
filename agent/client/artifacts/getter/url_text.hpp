// Helpers that encode, decode and split URLs.
#pragma once

#include <string>
#include <string_view>

namespace drover::agent::fetch {

[[nodiscard]] std::string decode_query(std::string_view text);

// Escapes characters that users often leave unescaped, such as spaces in the path and "@" in a
// password. Use it only for requests: messages must keep the job's spelling, so that redaction
// recognizes secrets.
[[nodiscard]] std::string escaped_url(const std::string& url);

// Returns the decoded last segment of the path, or "artifact" if that is not a valid file name.
[[nodiscard]] std::string name_in_url(const std::string& url);

}  // namespace drover::agent::fetch
