// Text in other notations: base64, JSON, URLs. CSV and YAML have files of their own.
#include <array>

#include "engine/jobspec/hcl/function.hpp"
#include "engine/jobspec/hcl/lexer.hpp"
#include "engine/jobspec/hcl/text.hpp"

namespace drover::hcl {
namespace {

constexpr std::string_view base64_digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

Value base64encode(Arguments& arguments) {
    return Value::string(base64_encoded(arguments.text(0)));
}

Value base64decode(Arguments& arguments) {
    auto bytes = base64_decoded(arguments.text(0));
    if (!bytes) return arguments.fail(0, bytes.error());
    if (find_invalid_utf8(*bytes) != std::string_view::npos) {
        return arguments.fail(0, "does not decode to UTF-8 text");
    }
    return Value::string(std::move(*bytes));
}

Value urlencode(Arguments& arguments) {
    constexpr std::string_view hex = "0123456789ABCDEF";
    std::string result;
    for (const char c : arguments.text(0)) {
        const bool plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                           (c >= 'A' && c <= 'Z') || c == '-' || c == '_' || c == '.' || c == '~';
        if (plain) {
            result += c;
        } else if (c == ' ') {
            result += '+';
        } else {
            result += '%';
            result += hex[static_cast<unsigned char>(c) >> 4U];
            result += hex[static_cast<unsigned char>(c) & 15U];
        }
    }
    return Value::string(std::move(result));
}

Value jsonencode(Arguments& arguments) { return Value::string(to_json(arguments[0])); }

Value jsondecode(Arguments& arguments) {
    // Two bytes can be a value, and an error at the end of the text discards all of them.
    if (!arguments.spend(arguments[0].weight())) return {};
    const Outcome<Value> value = parse_json(arguments.text(0), "JSON");
    if (value) return *value;
    const Diagnostic& first = value.error().front();
    return arguments.fail(0, "is no JSON: line " + std::to_string(first.range.start.line) +
                                 ", column " + std::to_string(first.range.start.column) + ": " +
                                 first.summary);
}

constexpr std::array table{
    Function{"base64decode", 1, 1, base64decode}, Function{"base64encode", 1, 1, base64encode},
    Function{"jsondecode", 1, 1, jsondecode},     Function{"jsonencode", 1, 1, jsonencode, true},
    Function{"urlencode", 1, 1, urlencode},
};

}  // namespace

tl::expected<std::string, std::string> base64_decoded(std::string_view text) {
    std::string bytes;
    std::uint32_t group = 0;
    std::size_t digits = 0, padding = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\n' || text[i] == '\r') continue;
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

std::span<const Function> encoding_functions() { return table; }

}  // namespace drover::hcl
