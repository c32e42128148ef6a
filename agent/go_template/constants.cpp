// Parses Go's string, character and number literals.
#include <charconv>
#include <cstdint>

#include "agent/go_template/conversions.hpp"
#include "agent/go_template/parts.hpp"
#include "engine/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

// Decodes the escape sequence that starts at `at`, just after its backslash, and advances `at`.
void append_escaped(std::string& out, std::string_view text, std::size_t& at) {
    constexpr std::string_view letters = "abfnrtv\\\"'";
    constexpr std::string_view meant = "\a\b\f\n\r\t\v\\\"'";
    const char letter = text[at];
    if (const auto known = letters.find(letter); known != std::string_view::npos) {
        out += meant[known];
        ++at;
        return;
    }
    const bool octal = letter >= '0' && letter <= '7';
    const std::size_t digits = octal || letter == 'x' ? (octal ? 3 : 2)
                               : letter == 'u'        ? 4
                               : letter == 'U'        ? 8
                                                      : 0;
    if (!octal) ++at;
    std::uint32_t value = 0;
    const std::string_view number = text.substr(at, digits);
    const auto* const end = number.data() + number.size();
    const auto read = std::from_chars(number.data(), end, value, octal ? 8 : 16);
    const bool fits =
        digits > 3 ? value <= 0x10FFFF && (value < 0xD800 || value > 0xDFFF) : value <= 0xFF;
    if (digits == 0 || number.size() != digits || read.ptr != end || read.ec != std::errc{} ||
        !fits)
        refuse("\\" + std::string{letter} + " is not a valid escape sequence, in " +
               std::string{text});
    at += digits;
    if (digits > 3)
        out += hcl::utf8_of(std::u32string(1, static_cast<char32_t>(value)));
    else
        out += static_cast<char>(value);
}

}  // namespace

schema::JsonValue read_quoted(std::string_view text) {
    const std::string_view inner = text.substr(1, text.size() - 2);
    if (text[0] == '`') return std::string{inner};
    std::string out;
    for (std::size_t at = 0; at < inner.size();) {
        if (inner[at] != '\\') {
            if (inner[at] == '\n')
                refuse("a string literal contains a line break: " + std::string{text});
            out += inner[at++];
        } else if (++at < inner.size()) {
            append_escaped(out, inner, at);
        }
    }
    if (text[0] == '"') return out;
    if (out.size() == 1) return std::int64_t{static_cast<unsigned char>(out[0])};
    constexpr std::size_t two_characters = 8;  // enough bytes for two UTF-8 characters
    const std::u32string points = hcl::code_points_of(out.substr(0, two_characters));
    if (points.size() != 1) refuse(std::string{text} + " is not a single character");
    return static_cast<std::int64_t>(points[0]);
}

std::optional<schema::JsonValue> read_constant(std::string_view word) {
    if (word == "true" || word == "false") return word == "true";
    const std::size_t first = word.find_first_not_of("+-");
    if (first > 1 || (word[first] != '.' && (word[first] < '0' || word[first] > '9'))) return {};
    if (const auto whole = parse_whole(word, 0)) return *whole;
    if (const auto whole = parse_whole(word, 10)) return *whole;  // 08 is not valid octal
    if (const auto real = parse_real(word)) return *real;
    return {};
}

}  // namespace drover::agent::go_template
