#include "engine/state/query/filter_literals.hpp"

#include <charconv>
#include <cstdint>

namespace drover::state {
namespace {

constexpr std::size_t number_literal_bytes_max = 128;

std::optional<std::uint64_t> digits_in_base(std::string_view digits, int base) {
    std::uint64_t value = 0;
    const char* const end = digits.data() + digits.size();
    const auto [stop, error] = std::from_chars(digits.data(), end, value, base);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return value;
}

std::string utf8_of_code_point(std::uint64_t point) {
    if (point < 0x80) return std::string(1, static_cast<char>(point));
    const unsigned following = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
    const std::uint64_t lead = (0xff80U >> following) & 0xffU;
    std::string bytes(1, static_cast<char>(lead | point >> (6 * following)));
    for (unsigned i = following; i-- > 0;)
        bytes += static_cast<char>(0x80U | (point >> (6 * i) & 0x3fU));
    return bytes;
}

}  // namespace

std::optional<FilterEscape> filter_escape(std::string_view text) {
    constexpr std::string_view letters = "abfnrtv\\\"";
    constexpr std::string_view meanings = "\a\b\f\n\r\t\v\\\"";
    if (text.empty()) return std::nullopt;
    const char first = text.front();
    if (const std::size_t at = letters.find(first); at != std::string_view::npos)
        return FilterEscape{std::string(1, meanings[at]), 1};
    const bool is_unicode = first == 'u' || first == 'U';
    const std::size_t length = !is_unicode ? 3 : first == 'u' ? 5 : 9;
    if (text.size() < length) return std::nullopt;
    const auto value = is_unicode || first == 'x' ? digits_in_base(text.substr(1, length - 1), 16)
                                                  : digits_in_base(text.substr(0, length), 8);
    if (!value || *value > (is_unicode ? 0x10ffffU : 0xffU)) return std::nullopt;
    if (is_unicode) return FilterEscape{utf8_of_code_point(*value), length};
    return FilterEscape{std::string(1, static_cast<char>(*value)), length};
}

std::optional<bool> filter_boolean(std::string_view text) {
    for (const std::string_view word : {"1", "t", "T", "true", "True", "TRUE"}) {
        if (text == word) return true;
    }
    for (const std::string_view word : {"0", "f", "F", "false", "False", "FALSE"}) {
        if (text == word) return false;
    }
    return std::nullopt;
}

std::optional<std::string> filter_integer(std::string_view text) {
    if (text.size() > number_literal_bytes_max) return std::nullopt;
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    if (text.starts_with('_') || text.ends_with('_')) return std::nullopt;
    int base = 10;
    if (text.size() > 1 && text[0] == '0') {
        const char mark = static_cast<char>(text[1] | 0x20);
        base = mark == 'x' ? 16 : mark == 'b' ? 2 : 8;
        if (base != 8 || mark == 'o') text.remove_prefix(2);
    }
    std::string digits{text};
    std::erase(digits, '_');
    const auto value = digits_in_base(digits, base);
    if (!value) return std::nullopt;
    return (is_negative && *value != 0 ? "-" : "") + std::to_string(*value);
}

std::optional<double> filter_real(std::string_view text) {
    if (text.size() > number_literal_bytes_max) return std::nullopt;
    if (text.starts_with('+')) text.remove_prefix(1);
    double value = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, value);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return value;
}

}  // namespace drover::state
