#include "engine/hcl/encoding.hpp"

#include <algorithm>
#include <cstdint>

#include "engine/hcl/lexer.hpp"

namespace drover::hcl {
namespace {

using namespace std::string_view_literals;

tl::expected<std::string, std::string> from_utf16(std::string_view bytes, bool big_end_first) {
    const auto unit = [&](std::size_t at) {
        const auto first = static_cast<unsigned char>(bytes[at]);
        const auto second = static_cast<unsigned char>(bytes[at + 1]);
        return static_cast<std::uint32_t>(big_end_first ? first * 256U + second
                                                        : second * 256U + first);
    };
    std::string text;
    for (std::size_t at = 0; at < bytes.size(); at += 2) {
        if (at + 1 == bytes.size()) {
            return tl::unexpected{
                std::string{"is UTF-16 text with half a character at its end; "
                            "save the file as UTF-8"}};
        }
        std::uint32_t code_point = unit(at);
        if (code_point >= 0xD800 && code_point <= 0xDFFF) {
            const bool pair = code_point < 0xDC00 && at + 3 < bytes.size() &&
                              unit(at + 2) >= 0xDC00 && unit(at + 2) <= 0xDFFF;
            if (!pair) {
                return tl::unexpected{
                    std::string{"is malformed UTF-16 text; save the file as UTF-8"}};
            }
            code_point = 0x10000U + ((code_point - 0xD800U) << 10U) + (unit(at + 2) - 0xDC00U);
            at += 2;
        }
        append_utf8(text, code_point);
    }
    return text;
}

}  // namespace

std::string_view without_byte_order_mark(std::string_view text) {
    return text.substr(text.starts_with("\xEF\xBB\xBF"sv) ? 3 : 0);
}

tl::expected<std::string, std::string> utf8_text(std::string bytes) {
    const std::string_view text{bytes};
    if (text.starts_with("\xFF\xFE\0\0"sv) || text.starts_with("\0\0\xFE\xFF"sv)) {
        return tl::unexpected{std::string{"is UTF-32 text; save the file as UTF-8"}};
    }
    if (text.starts_with("\xFF\xFE"sv)) return from_utf16(text.substr(2), false);
    if (text.starts_with("\xFE\xFF"sv)) return from_utf16(text.substr(2), true);
    // Detect UTF-16 without a byte-order mark: these files start with an ASCII character, so a zero
    // byte next to it is that character's other half.
    if (text.size() > 1 && text[1] == '\0' && text[0] != '\0') return from_utf16(text, false);
    if (text.size() > 1 && text[0] == '\0' && text[1] != '\0') return from_utf16(text, true);
    if (text.starts_with("\xEF\xBB\xBF"sv)) bytes.erase(0, 3);
    // Very old editors end lines with a lone carriage return.
    if (!bytes.contains('\n')) std::replace(bytes.begin(), bytes.end(), '\r', '\n');
    return bytes;
}

}  // namespace drover::hcl
