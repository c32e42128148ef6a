#include "engine/base/text.hpp"

#include <cstring>

#include "engine/base/numbers.hpp"

namespace drover {
namespace {

constexpr std::size_t sequence_bytes_max = 4;

bool is_continuation(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80U; }

// Skips ASCII eight bytes at a time, since most text is ASCII.
std::size_t skip_ascii(std::string_view text, std::size_t at) {
    for (std::uint64_t word = 0; at + sizeof word <= text.size(); at += sizeof word) {
        std::memcpy(&word, text.data() + at, sizeof word);
        if ((word & 0x8080808080808080U) != 0) break;
    }
    return at;
}

// Returns the start of the character that a cut at `at` would split, or `at` if no character is
// split.
std::size_t character_start(std::string_view text, std::size_t at) {
    for (std::size_t back = 1; back < sequence_bytes_max && back <= at; ++back) {
        if (is_continuation(text[at - back])) continue;
        return utf8_length(text.substr(at - back)) > back ? at - back : at;
    }
    return at;
}

char32_t code_point_of(std::string_view sequence) {
    char32_t point = static_cast<unsigned char>(sequence.front());
    if (sequence.size() > 1) point &= 0x7fU >> sequence.size();
    for (const char byte : sequence.substr(1)) {
        point = point << 6U | (static_cast<unsigned char>(byte) & 0x3fU);
    }
    return point;
}

// C0, DEL and C1 controls; line and paragraph separators; embeddings, overrides and isolates.
bool controls_terminal(char32_t point) {
    return point < 0x20 || (point >= 0x7f && point < 0xa0) ||
           (point >= 0x2028 && point <= 0x202e) || (point >= 0x2066 && point <= 0x2069);
}

void append_escape(std::string& out, char32_t point) {
    if (point == '\n' || point == '\r' || point == '\t') {
        out += point == '\n' ? "\\n" : point == '\r' ? "\\r" : "\\t";
    } else if (point < 0x80) {
        out += "\\x" + hex_digits(point, 2);
    } else {
        out += "\\u" + hex_digits(point, 4);
    }
}

}  // namespace

std::size_t utf8_length(std::string_view text) {
    auto byte = [&text](std::size_t at) {
        return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U;
    };
    auto follows = [&byte](std::size_t at) { return (byte(at) & 0xc0U) == 0x80U; };
    unsigned first = byte(0);
    if (first < 0x80U) return 1;
    if (first >= 0xc2U && first < 0xe0U) return follows(1) ? 2 : 0;
    if (first >= 0xe0U && first < 0xf0U) {
        bool shortest = first != 0xe0U || byte(1) >= 0xa0U;
        bool surrogate = first == 0xedU && byte(1) >= 0xa0U;
        return follows(1) && follows(2) && shortest && !surrogate ? 3 : 0;
    }
    if (first >= 0xf0U && first < 0xf5U) {
        bool shortest = first != 0xf0U || byte(1) >= 0x90U;
        bool in_range = first != 0xf4U || byte(1) < 0x90U;
        return follows(1) && follows(2) && follows(3) && shortest && in_range ? 4 : 0;
    }
    return 0;
}

std::optional<std::size_t> first_invalid_utf8(std::string_view text) {
    for (std::size_t at = skip_ascii(text, 0); at < text.size();) {
        const std::size_t length = utf8_length(text.substr(at));
        if (length == 0) return at;
        at = skip_ascii(text, at + length);
    }
    return std::nullopt;
}

void append_utf8(std::string& text, std::uint32_t code_point) {
    const auto put = [&](std::uint32_t byte) { text += static_cast<char>(byte); };
    if (code_point < 0x80) {
        put(code_point);
    } else if (code_point < 0x800) {
        put(0xC0U | (code_point >> 6U));
        put(0x80U | (code_point & 0x3FU));
    } else if (code_point < 0x10000) {
        put(0xE0U | (code_point >> 12U));
        put(0x80U | ((code_point >> 6U) & 0x3FU));
        put(0x80U | (code_point & 0x3FU));
    } else {
        put(0xF0U | (code_point >> 18U));
        put(0x80U | ((code_point >> 12U) & 0x3FU));
        put(0x80U | ((code_point >> 6U) & 0x3FU));
        put(0x80U | (code_point & 0x3FU));
    }
}

std::string repaired_utf8(std::string_view text) {
    std::string out;
    while (const auto bad = first_invalid_utf8(text)) {
        out.append(text.substr(0, *bad)).append("\xef\xbf\xbd");
        text.remove_prefix(*bad + 1);
    }
    return out.append(text);
}

std::string_view cut_text(std::string_view text, std::size_t bytes_max) {
    return text.size() <= bytes_max ? text : text.substr(0, character_start(text, bytes_max));
}

std::string_view tail_text(std::string_view text, std::size_t bytes_max) {
    if (text.size() <= bytes_max) return text;
    const std::size_t at = text.size() - bytes_max;
    const std::size_t start = character_start(text, at);
    return text.substr(start == at ? at : start + utf8_length(text.substr(start)));
}

std::string clean_text(std::string_view text, std::size_t bytes_max) {
    std::string out = repaired_utf8(cut_text(text, bytes_max));
    out.resize(cut_text(out, bytes_max).size());  // U+FFFD is longer than the byte it replaces
    return out;
}

std::string escaped_for_terminal(std::string_view text, Lines lines) {
    std::string out;
    while (!text.empty()) {
        const std::size_t length = utf8_length(text);
        if (length == 0) {
            out += "\\x" + hex_digits(static_cast<unsigned char>(text.front()), 2);
            text.remove_prefix(1);
            continue;
        }
        const char32_t point = code_point_of(text.substr(0, length));
        const bool stays = lines == Lines::keep && (point == '\n' || point == '\t');
        if (controls_terminal(point) && !stays) {
            append_escape(out, point);
        } else {
            out += text.substr(0, length);
        }
        text.remove_prefix(length);
    }
    return out;
}

}  // namespace drover
