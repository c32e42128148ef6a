// Strings, characters and numbers as Go writes them.
#include <charconv>
#include <cstdint>

#include "agent/go_template/parts.hpp"
#include "engine/jobspec/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

// What stands behind a backslash; `at` ends behind it.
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
        refuse("\\" + std::string{letter} + " is no escape that is known here, in " +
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
            if (inner[at] == '\n') refuse("a line ends within a string: " + std::string{text});
            out += inner[at++];
        } else if (++at < inner.size()) {
            append_escaped(out, inner, at);
        }
    }
    if (text[0] == '"') return out;
    constexpr std::size_t two_characters = 8;  // at least
    const std::u32string points = hcl::code_points_of(out.substr(0, two_characters));
    if (points.size() != 1) refuse(std::string{text} + " is no single character");
    return static_cast<std::int64_t>(points[0]);
}

std::optional<schema::JsonValue> read_constant(std::string_view word) {
    if (word == "true" || word == "false") return word == "true";
    std::string plain;
    for (const char c : word) {
        if (c != '_') plain += c;
    }
    std::string_view digits = plain;
    const bool minus = digits.starts_with('-');
    if (minus || digits.starts_with('+')) digits.remove_prefix(1);
    if (digits.empty() || digits[0] < '.' || digits[0] > '9' || digits[0] == '/') return {};
    int base = 10;
    if (digits.size() > 1 && digits[0] == '0') {
        const char kind = static_cast<char>(digits[1] | 0x20);
        base = kind == 'x' ? 16 : kind == 'b' ? 2 : 8;
        const bool named = kind == 'x' || kind == 'b' || kind == 'o';
        if (named) digits.remove_prefix(2);
        if (!named && digits.find_first_not_of("01234567") != std::string_view::npos) base = 10;
    }
    const std::string text = (minus ? "-" : "") + std::string{digits};
    std::int64_t whole = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, whole, base);
    if (read.ptr == end && read.ec == std::errc{}) return whole;
    double real = 0;
    const auto fraction = std::from_chars(text.data(), end, real);
    if (base != 10 || fraction.ptr != end || fraction.ec != std::errc{}) return {};
    return real;
}

}  // namespace drover::agent::go_template
