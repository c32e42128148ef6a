#include "engine/base/base64.hpp"

#include <algorithm>
#include <cstdint>

namespace drover {
namespace {

constexpr std::string_view base64_digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

}  // namespace

tl::expected<std::string, std::string> base64_decoded(std::string_view text,
                                                      LineBreaks line_breaks) {
    std::string bytes;
    std::uint32_t group = 0;
    std::size_t digits = 0, padding = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (line_breaks == LineBreaks::skipped && (text[i] == '\n' || text[i] == '\r')) continue;
        const std::size_t digit = base64_digits.find(text[i]);
        const bool pads = text[i] == '=' && digits % 4 >= 2;
        if (pads && ++padding + digits % 4 <= 4) continue;
        if (digit == std::string_view::npos || padding > 0) {
            return tl::unexpected{"is no base64 at position " + std::to_string(i + 1)};
        }
        group = (group << 6U) | static_cast<std::uint32_t>(digit);
        const std::size_t have = digits++ % 4 * 6 + 6;  // bits of this group of four digits
        if (have >= 8) bytes += static_cast<char>((group >> (have % 8)) & 0xFFU);
    }
    if ((digits + padding) % 4 == 0) return bytes;
    return tl::unexpected{std::string{"is no base64: its length is no multiple of 4"}};
}

std::string base64_encoded(std::string_view bytes) {
    std::string text;
    text.reserve((bytes.size() + 2) / 3 * 4);
    for (std::size_t i = 0; i < bytes.size(); i += 3) {
        const auto byte = [&](std::size_t at) {
            return at < bytes.size()
                       ? static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[at]))
                       : 0U;
        };
        const std::uint32_t group = (byte(i) << 16U) | (byte(i + 1) << 8U) | byte(i + 2);
        text += base64_digits[(group >> 18U) & 63U];
        text += base64_digits[(group >> 12U) & 63U];
        text += i + 1 < bytes.size() ? base64_digits[(group >> 6U) & 63U] : '=';
        text += i + 2 < bytes.size() ? base64_digits[group & 63U] : '=';
    }
    return text;
}

std::string base64_for_url(std::string text) {
    std::ranges::replace(text, '+', '-');
    std::ranges::replace(text, '/', '_');
    return text;
}

std::string base64_from_url(std::string text) {
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    return text.append((4 - text.size() % 4) % 4, '=');
}

}  // namespace drover
