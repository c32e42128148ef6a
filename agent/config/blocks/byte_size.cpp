#include "agent/config/blocks/byte_size.hpp"

#include <cctype>
#include <charconv>
#include <cmath>
#include <string>

namespace drover::agent {

std::optional<std::int64_t> parse_byte_size(std::string_view text) {
    double bytes = 0;
    const auto [end, error] =
        std::from_chars(text.begin(), text.end(), bytes, std::chars_format::fixed);
    std::string unit;
    for (const char letter : std::string_view{end, text.end()}) {
        if (letter != ' ')
            unit += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    }
    if (unit.ends_with('b')) unit.pop_back();
    if (!unit.empty()) {
        const std::size_t power = std::string_view{"kmgtp"}.find(unit.front());
        const bool is_binary = unit.substr(1) == "i";
        if (power == std::string_view::npos || (unit.size() > 1 && !is_binary)) return std::nullopt;
        bytes *= std::pow(is_binary ? 1024 : 1000, power + 1);
    }
    if (error != std::errc{} || std::isnan(bytes) || bytes < 0 || bytes >= 0x1p63)
        return std::nullopt;
    return std::llround(bytes);
}

}  // namespace drover::agent
