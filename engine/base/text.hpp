// Validates, repairs, truncates and escapes UTF-8 text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drover {

// Returns the length of the well-formed sequence (RFC 3629) that `text` starts with, or 0 if it is
// malformed.
[[nodiscard]] std::size_t utf8_length(std::string_view text);
// The offset of the first byte that is not part of a well-formed sequence.
[[nodiscard]] std::optional<std::size_t> first_invalid_utf8(std::string_view text);
[[nodiscard]] inline bool is_utf8(std::string_view text) { return !first_invalid_utf8(text); }
void append_utf8(std::string& text, std::uint32_t code_point);

// Each byte that is not part of a well-formed sequence becomes U+FFFD.
[[nodiscard]] std::string repaired_utf8(std::string_view text);

// Return the longest prefix (cut_text) or suffix (tail_text) of at most `bytes_max` bytes that does
// not split a character.
[[nodiscard]] std::string_view cut_text(std::string_view text, std::size_t bytes_max);
[[nodiscard]] std::string_view tail_text(std::string_view text, std::size_t bytes_max);
// Converts any input to valid UTF-8 of at most `bytes_max` bytes.
[[nodiscard]] std::string clean_text(std::string_view text, std::size_t bytes_max);

enum class Lines : std::uint8_t { escape, keep };  // `keep` leaves line feeds and tabs unescaped
// Control characters, direction overrides and invalid bytes become escapes such as \n and \x1b.
[[nodiscard]] std::string escaped_for_terminal(std::string_view text, Lines lines = Lines::escape);

}  // namespace drover
