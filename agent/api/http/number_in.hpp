// Parses a numeric request parameter.
#pragma once

#include <charconv>
#include <optional>
#include <string>

namespace drover::agent {

// Returns nullopt unless the whole text is a decimal number that fits the type.
template <class Number>
[[nodiscard]] std::optional<Number> number_in(const std::string& text) {
    Number value{};
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, value);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return value;
}

}  // namespace drover::agent
