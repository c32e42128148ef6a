// Classes of characters, and texts that are cut between characters, as Go's package strings does
// it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

constexpr char32_t replacement_character = 0xFFFD;

// Removes the first character of a text that is not empty. An invalid byte counts as U+FFFD.
char32_t take_character(std::string_view& text);
[[nodiscard]] std::string text_of_character(char32_t point);

[[nodiscard]] inline bool is_digit(char32_t c) { return c >= '0' && c <= '9'; }
[[nodiscard]] bool is_letter(char32_t c);
[[nodiscard]] bool is_punctuation(char32_t c);
[[nodiscard]] bool is_printable(char32_t c);

[[nodiscard]] std::string without_spaces(std::string_view text);
// Without the characters of `cut` at both ends.
[[nodiscard]] std::string without_ends(std::string_view text, const std::string& cut);
// An empty separator cuts behind each character. A negative `most` is no limit.
[[nodiscard]] schema::JsonValue::Array split_text(std::string_view text, std::string_view separator,
                                                  std::int64_t most = -1);
// An empty `from` is found around each character.
[[nodiscard]] std::string replaced_text(std::string_view text, std::string_view from,
                                        std::string_view to);
[[nodiscard]] std::string hex_text(std::string_view bytes, bool is_upper = false);
// Keeps ASCII letters, digits and the bytes of `plain`, and writes all others as %2F.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view plain);

}  // namespace drover::agent::go_template
