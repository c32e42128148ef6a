// Character classes and UTF-8-aware string operations that behave like Go's strings package.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

constexpr char32_t replacement_character = 0xFFFD;

// Removes and returns the first character of a non-empty text. An invalid byte yields U+FFFD.
char32_t take_character(std::string_view& text);
[[nodiscard]] std::string text_of_character(char32_t point);

[[nodiscard]] inline bool is_digit(char32_t c) { return c >= '0' && c <= '9'; }
[[nodiscard]] bool is_letter(char32_t c);
[[nodiscard]] bool is_punctuation(char32_t c);
[[nodiscard]] bool is_printable(char32_t c);

[[nodiscard]] std::string without_spaces(std::string_view text);
// Trims all characters that occur in `cut` from both ends of the text.
[[nodiscard]] std::string without_ends(std::string_view text, const std::string& cut);
// Splits into at most `most` parts; a negative `most` means no limit. An empty separator splits
// after every character.
[[nodiscard]] schema::JsonValue::Array split_text(std::string_view text, std::string_view separator,
                                                  std::int64_t most = -1);
// Replaces every occurrence of `from`. An empty `from` matches before and after every character.
[[nodiscard]] std::string replaced_text(std::string_view text, std::string_view from,
                                        std::string_view to);
[[nodiscard]] std::string hex_text(std::string_view bytes, bool is_upper = false);
// Percent-encodes every byte except ASCII letters, digits and the bytes in `plain`.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view plain);

}  // namespace drover::agent::go_template
