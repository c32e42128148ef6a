// Converts between numbers and their digits or bytes.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drover {

// Returns nullopt unless the whole text is a decimal number that fits the type. A "+" is refused.
template <class Number>
[[nodiscard]] std::optional<Number> parse_number(std::string_view text) {
    Number number{};
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, number);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return number;
}

[[nodiscard]] inline std::string zero_padded(std::int64_t number, std::size_t width) {
    std::string text = std::to_string(number);
    if (text.size() < width) text.insert(0, width - text.size(), '0');
    return text;
}

// Returns the lowest `count` hexadecimal digits in lower case. `count` is at most 16.
[[nodiscard]] inline std::string hex_digits(std::uint64_t number, unsigned count) {
    std::string text;
    while (count-- > 0) text += "0123456789abcdef"[number >> (4 * count) & 15U];
    return text;
}

// These two read integers of up to eight bytes.
[[nodiscard]] inline std::uint64_t big_endian(std::string_view bytes) {
    std::uint64_t number = 0;
    for (const char byte : bytes) number = number << 8U | static_cast<unsigned char>(byte);
    return number;
}

[[nodiscard]] inline std::uint64_t little_endian(std::string_view bytes) {
    std::uint64_t number = 0;
    for (; !bytes.empty(); bytes.remove_suffix(1))
        number = number << 8U | static_cast<unsigned char>(bytes.back());
    return number;
}

}  // namespace drover
