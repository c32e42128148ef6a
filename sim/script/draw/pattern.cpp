#include "sim/script/draw/pattern.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <vector>

#include "engine/base/ensure.hpp"

namespace drover::sim {
namespace {

// Finds the first `letter` outside of angle brackets.
std::size_t find_outer(std::string_view text, char letter) {
    int depth = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (depth == 0 && text[i] == letter) return i;
        if (text[i] == '<') ++depth;
        if (text[i] == '>') --depth;
    }
    return std::string_view::npos;
}

std::uint64_t take_number(std::string_view& text) {
    std::uint64_t number = 0;
    const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return number;
}

}  // namespace

std::string Drawer::text(std::string_view pattern) {
    std::string drawn;
    for (auto open = pattern.find('<'); open != pattern.npos; open = pattern.find('<')) {
        drawn += pattern.substr(0, open);
        pattern.remove_prefix(open + 1);
        const std::size_t close = find_outer(pattern, '>');
        ENSURE(close != pattern.npos);
        drawn += choice(pattern.substr(0, close));
        pattern.remove_prefix(close + 1);
    }
    return drawn.append(pattern);
}

std::string Drawer::choice(std::string_view inside) {
    std::vector<std::string_view> alternatives;
    for (auto bar = find_outer(inside, '|'); bar != inside.npos; bar = find_outer(inside, '|')) {
        alternatives.push_back(inside.substr(0, bar));
        inside.remove_prefix(bar + 1);
    }
    alternatives.push_back(inside);
    if (alternatives.size() > 1) return text(one_of(alternatives));
    if (inside.starts_with('@')) return text(patterns_.at(std::string{inside.substr(1)}));
    std::string_view rest = inside;
    const std::uint64_t first = take_number(rest);
    if (rest.starts_with('%')) return percent(first) ? text(rest.substr(1)) : std::string{};
    if (!rest.starts_with("..")) return text(inside);
    rest.remove_prefix(2);
    return std::to_string(number(first, take_number(rest)));
}

std::uint64_t Drawer::number(std::uint64_t low, std::uint64_t high) {
    const auto bits_of = [](std::uint64_t value) {
        return static_cast<std::uint64_t>(std::bit_width(value));
    };
    const std::uint64_t above = std::uint64_t{1} << prng_.between(bits_of(low), bits_of(high));
    return prng_.between(std::max(low, above / 2), std::min(high, above - 1));
}

std::string numbered(std::string_view prefix, std::uint64_t count, std::string_view suffix) {
    std::string pattern = "<";
    for (std::uint64_t i = 1; i <= count; ++i)
        pattern.append(prefix).append(std::to_string(i)).append(suffix) += i < count ? '|' : '>';
    return pattern;
}

}  // namespace drover::sim
