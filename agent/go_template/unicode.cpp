// Implements unicode.hpp.
#include "agent/go_template/unicode.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/text.hpp"
#include "engine/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

bool is_of_class(char32_t c, const RE2& members) {
    spend_steps(2);
    return RE2::FullMatch(text_of_character(c), members);
}

template <class IsCut>
std::string without_those(std::string_view text, IsCut is_cut) {
    for (std::string_view rest = text; !rest.empty() && is_cut(take_character(rest)); text = rest)
        spend_steps();
    while (!text.empty()) {
        spend_steps();
        std::size_t size = std::min<std::size_t>(4, text.size());
        while (size > 1 && utf8_length(text.substr(text.size() - size)) != size) --size;
        std::string_view last = text.substr(text.size() - size);
        if (!is_cut(take_character(last))) break;
        text.remove_suffix(size);
    }
    return std::string{text};
}

}  // namespace

char32_t take_character(std::string_view& text) {
    const auto byte = static_cast<unsigned char>(text[0]);
    const std::size_t size = byte < 0x80 ? 1 : utf8_length(text);
    char32_t point = byte;
    if (size != 1)
        point = size == 0 ? replacement_character : hcl::code_points_of(text.substr(0, size))[0];
    text.remove_prefix(std::max<std::size_t>(size, 1));
    return point;
}

std::string text_of_character(char32_t point) { return hcl::utf8_of({&point, 1}); }

bool is_letter(char32_t c) {
    if (c < 0x80) return std::isalpha(static_cast<int>(c)) != 0;
    static const RE2 letters{R"(\pL)"};
    return is_of_class(c, letters);
}

bool is_punctuation(char32_t c) {
    static const RE2 marks{R"(\pP)"};
    return is_of_class(c, marks);
}

bool is_printable(char32_t c) {
    if (c < 0x80) return c >= ' ' && c != 0x7F;
    static const RE2 visible{R"([\pL\pM\pN\pP\pS])"};
    return is_of_class(c, visible);
}

std::string without_spaces(std::string_view text) { return without_those(text, hcl::is_space); }

std::string without_ends(std::string_view text, const std::string& cut) {
    const std::u32string points = points_in(cut);
    return without_those(text, [&](char32_t c) {
        spend_reading({0, points.size() * sizeof c});
        return points.find(c) != std::u32string::npos;
    });
}

schema::JsonValue::Array split_text(std::string_view text, std::string_view separator,
                                    std::int64_t most) {
    schema::JsonValue::Array parts;
    if (most == 0 || (text.empty() && separator.empty())) return parts;
    while (static_cast<std::int64_t>(parts.size()) + 1 != most) {
        const std::size_t end = separator.empty() ? std::max<std::size_t>(utf8_length(text), 1)
                                                  : find_text(text, separator);
        if (end >= text.size()) break;
        check_size({parts.size(), 0});
        parts.emplace_back(std::string{text.substr(0, end)});
        text.remove_prefix(end + separator.size());
    }
    parts.emplace_back(std::string{text});
    return parts;
}

std::string replaced_text(std::string_view text, std::string_view from, std::string_view to) {
    std::string out{from.empty() ? to : std::string_view{}};
    while (!text.empty()) {
        const std::size_t end =
            from.empty() ? std::max<std::size_t>(utf8_length(text), 1) : find_text(text, from);
        out += text.substr(0, end);
        if (end == std::string_view::npos) break;
        spend_steps();
        check_text_size(out.size() + to.size());
        out += to;
        text.remove_prefix(end + from.size());
    }
    return out;
}

std::string hex_text(std::string_view bytes, bool is_upper) {
    check_text_size(2 * bytes.size());
    const std::string_view digits = is_upper ? "0123456789ABCDEF" : "0123456789abcdef";
    std::string text;
    for (const char c : bytes) {
        text += digits[static_cast<unsigned char>(c) >> 4U];
        text += digits[static_cast<unsigned char>(c) & 15U];
    }
    return text;
}

std::string percent_encoded(std::string_view text, std::string_view plain) {
    spend_steps(text.size() / 8);
    std::string out = drover::percent_encoded(text, plain);
    check_text_size(out.size());
    return out;
}

}  // namespace drover::agent::go_template
