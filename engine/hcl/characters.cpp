// Splits text into characters by Unicode's grapheme cluster rules, as far as RE2's character
// classes can express them.
#include "engine/hcl/characters.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "engine/hcl/lexer.hpp"

namespace drover::hcl {
namespace {

// Accents, joiners and skin tones attach to the preceding character. Two regional indicators form
// one flag, and the parts of a Hangul syllable form one character.
const RE2& character_pattern() {
    static const RE2 pattern{
        R"((?s)(\r\n|[\x{1F1E6}-\x{1F1FF}]{2}|)"
        R"([\x{1100}-\x{115F}]+[\x{AC00}-\x{D7A3}]?[\x{1160}-\x{11FF}]*\p{M}*|)"
        R"(\p{So}(?:[\p{M}\x{1F3FB}-\x{1F3FF}]*\x{200D}\p{So})*)"
        R"([\p{M}\x{200C}\x{200D}\x{1F3FB}-\x{1F3FF}]*|)"
        R"([\r\n]|.[\p{M}\x{200C}\x{200D}\x{1F3FB}-\x{1F3FF}]*))"};
    return pattern;
}

bool is_ascii(char c) { return static_cast<unsigned char>(c) < 0x80; }

// Returns a size in bytes. `text` must not be empty.
std::size_t first_character_size(std::string_view text) {
    if (is_ascii(text[0]) && text[0] != '\r' && (text.size() == 1 || is_ascii(text[1]))) return 1;
    re2::StringPiece rest{text.data(), text.size()};
    return RE2::Consume(&rest, character_pattern()) ? text.size() - rest.size() : 1;
}

}  // namespace

std::string_view take_characters(std::string_view& text, std::size_t count) {
    const std::string_view whole = text;
    for (; count > 0 && !text.empty(); --count) text.remove_prefix(first_character_size(text));
    return whole.substr(0, whole.size() - text.size());
}

std::string reversed_characters(std::string_view text) {
    std::string reversed(text.size(), ' ');
    while (!text.empty()) {
        const std::string_view one = take_characters(text, 1);
        one.copy(reversed.data() + text.size(), one.size());
    }
    return reversed;
}

std::size_t character_count(std::string_view text) {
    std::size_t count = 0;
    for (; !text.empty(); ++count) text.remove_prefix(first_character_size(text));
    return count;
}

std::u32string code_points_of(std::string_view text) {
    std::u32string all;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte < 0x80) {
            all += byte;
        } else if (byte >= 0xC0) {
            all += byte >= 0xF0 ? byte & 0x07U : byte >= 0xE0 ? byte & 0x0FU : byte & 0x1FU;
        } else if (!all.empty()) {
            all.back() = (all.back() << 6U) | (byte & 0x3FU);
        }
    }
    return all;
}

std::string utf8_of(std::u32string_view code_points) {
    std::string text;
    for (const char32_t c : code_points) append_utf8(text, c);
    return text;
}

bool is_space(char32_t c) {
    return (c >= '\t' && c <= '\r') || c == ' ' || c == 0x85 || c == 0xA0 || c == 0x1680 ||
           (c >= 0x2000 && c <= 0x200A) || c == 0x2028 || c == 0x2029 || c == 0x202F ||
           c == 0x205F || c == 0x3000;
}

}  // namespace drover::hcl
