// UTF-8 text: how it is checked, repaired, cut, and shown on a terminal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drover {

// The length of the well-formed sequence at the front (RFC 3629); 0 where there is none.
[[nodiscard]] std::size_t utf8_length(std::string_view text);
// The offset of the first byte that is not part of a well-formed sequence.
[[nodiscard]] std::optional<std::size_t> first_invalid_utf8(std::string_view text);
[[nodiscard]] inline bool is_utf8(std::string_view text) { return !first_invalid_utf8(text); }
// Each byte that is not part of a well-formed sequence becomes U+FFFD.
[[nodiscard]] std::string repaired_utf8(std::string_view text);

// The longest beginning, or end, of at most `bytes_max` that splits no character.
[[nodiscard]] std::string_view cut_text(std::string_view text, std::size_t bytes_max);
[[nodiscard]] std::string_view tail_text(std::string_view text, std::size_t bytes_max);
// Valid UTF-8 of at most `bytes_max`, whatever the input holds.
[[nodiscard]] std::string clean_text(std::string_view text, std::size_t bytes_max);

enum class Lines : std::uint8_t { escape, keep };  // keep: line feeds and tabs stay
// Control characters, direction overrides and invalid bytes become escapes such as \n and \x1b.
[[nodiscard]] std::string escaped_for_terminal(std::string_view text, Lines lines = Lines::escape);

}  // namespace drover
