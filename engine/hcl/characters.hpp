// Operations on user-perceived characters: a letter with accents or an emoji sequence counts as
// one. Case conversion covers the Latin, Greek, Cyrillic and Armenian scripts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace drover::hcl {

// Removes up to `count` characters from the front of valid UTF-8 text and returns them.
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
