#include "engine/base/percent_encoding.hpp"

#include <charconv>

namespace drover {
namespace {

std::string decode_escapes(std::string_view text, bool& is_malformed) {
    std::string result;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const std::string_view digits = text.substr(at + 1, 2);
        unsigned byte = 0;
        const bool is_escape =
            text[at] == '%' && digits.size() == 2 &&
            std::from_chars(digits.data(), digits.data() + 2, byte, 16).ptr == digits.data() + 2;
        is_malformed = is_malformed || (text[at] == '%' && !is_escape);
        result += is_escape ? static_cast<char>(byte) : text[at];
        if (is_escape) at += 2;
    }
    return result;
}

}  // namespace

std::optional<std::string> percent_decoded(std::string_view text) {
    bool is_malformed = false;
    std::string result = decode_escapes(text, is_malformed);
    if (is_malformed) return std::nullopt;
    return result;
}

std::string percent_decoded_leniently(std::string_view text) {
    bool is_malformed = false;
    return decode_escapes(text, is_malformed);
}

std::string percent_encoded(std::string_view text, std::string_view kept) {
    constexpr std::string_view digits = "0123456789ABCDEF";
    std::string result;
    for (const char c : text) {
        const bool is_unreserved = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                                   (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_' ||
                                   c == '~';
        if (is_unreserved || kept.contains(c)) {
            result += c;
            continue;
        }
        const auto byte = static_cast<unsigned char>(c);
        result += {'%', digits[byte / digits.size()], digits[byte % digits.size()]};
    }
    return result;
}

}  // namespace drover
