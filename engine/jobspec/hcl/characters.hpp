// Text as people count it: a letter with its accents is one character, and so is a family of emoji.
// Upper and lower case are those of the Latin, Greek, Cyrillic and Armenian scripts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace drover::hcl {

// Removes the first `count` characters of a valid UTF-8 text, or all that it has, and returns them.
std::string_view take_characters(std::string_view& text, std::size_t count);
[[nodiscard]] std::string reversed_characters(std::string_view text);
[[nodiscard]] std::size_t character_count(std::string_view text);

// The code points of a valid UTF-8 text.
[[nodiscard]] std::u32string code_points_of(std::string_view text);
[[nodiscard]] std::string utf8_of(std::u32string_view code_points);

[[nodiscard]] bool is_space(char32_t c);
[[nodiscard]] char32_t upper_case(char32_t c);
[[nodiscard]] char32_t lower_case(char32_t c);

}  // namespace drover::hcl
