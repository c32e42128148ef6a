// Splits, joins, trims and lowers strings.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace drover {

enum class EmptyParts : std::uint8_t { keep, skip };

// The parts point into `text`; split<std::string>() copies them. An empty text is one empty part.
template <class Part = std::string_view>
[[nodiscard]] std::vector<Part> split(std::string_view text, char separator,
                                      EmptyParts empty = EmptyParts::keep) {
    std::vector<Part> parts;
    for (std::size_t at = 0; at <= text.size();) {
        const std::size_t end = std::min(text.find(separator, at), text.size());
        if (end > at || empty == EmptyParts::keep) parts.emplace_back(text.substr(at, end - at));
        at = end + 1;
    }
    return parts;
}

// Cuts `text` at the first `mark`, and returns the part after the mark.
[[nodiscard]] inline std::string cut_off(std::string& text, char mark) {
    const std::size_t at = text.find(mark);
    if (at == std::string::npos) return {};
    std::string rest = text.substr(at + 1);
    text.resize(at);
    return rest;
}

template <class Parts = std::initializer_list<std::string_view>>
[[nodiscard]] std::string joined(const Parts& parts, std::string_view separator,
                                 EmptyParts empty = EmptyParts::keep) {
    std::string text;
    std::string_view before;
    for (const auto& one : parts) {
        const std::string_view part = one;
        if (part.empty() && empty == EmptyParts::skip) continue;
        text.append(before).append(part);
        before = separator;
    }
    return text;
}

inline constexpr std::string_view ascii_blanks = " \t\r\n";

// These remove any of `characters` from the ends of `text`, and return a view into it.
[[nodiscard]] constexpr std::string_view trimmed_left(std::string_view text,
                                                      std::string_view characters = ascii_blanks) {
    return text.substr(std::min(text.find_first_not_of(characters), text.size()));
}
[[nodiscard]] constexpr std::string_view trimmed_right(std::string_view text,
                                                       std::string_view characters = ascii_blanks) {
    return text.substr(0, text.find_last_not_of(characters) + 1);
}
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text,
                                                 std::string_view characters = ascii_blanks) {
    return trimmed_right(trimmed_left(text, characters), characters);
}

// Changes ASCII letters only, whatever the locale.
[[nodiscard]] inline std::string ascii_lower(std::string_view text) {
    std::string lower{text};
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return lower;
}

[[nodiscard]] inline std::string ascii_upper(std::string_view text) {
    std::string upper{text};
    for (char& c : upper) {
        if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    }
    return upper;
}

[[nodiscard]] inline bool equal_ignoring_case(std::string_view one, std::string_view other) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
    return std::ranges::equal(one, other, {}, lower, lower);
}

[[nodiscard]] inline bool is_one_of(std::string_view word,
                                    std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

}  // namespace drover
