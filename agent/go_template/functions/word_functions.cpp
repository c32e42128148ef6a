// Template functions that change letter case and convert to snake_case, kebab-case and CamelCase.
#include <vector>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "engine/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

bool is_capital(char32_t c) { return hcl::lower_case(c) != c; }
bool is_connector(char32_t c) { return c == '_' || c == '-' || hcl::is_space(c); }
bool is_of_name(char32_t c) { return c == '_' || is_digit(c) || is_letter(c); }

char32_t other_case(char32_t c) { return is_capital(c) ? hcl::lower_case(c) : hcl::upper_case(c); }

// Title case equals upper case, except for four digraphs such as ǅ.
char32_t title_case(char32_t c) {
    if (c >= 0x1C4 && c <= 0x1CC) return 0x1C5 + (c - 0x1C4) / 3 * 3;
    return c >= 0x1F1 && c <= 0x1F3 ? 0x1F2 : hcl::upper_case(c);
}

template <char32_t (*Convert)(char32_t)>
JsonValue in_case(Given all) {
    std::u32string points = points_in(text_in(all[0]));
    for (char32_t& point : points) point = Convert(point);
    return hcl::utf8_of(points);
}

// Capitalizes each word. By Unicode's rules, a single dot, colon or apostrophe does not end a word.
JsonValue title_of_words(Given all) {
    std::u32string points = points_in(text_in(all[0]));
    bool is_in_word = false, follows_mark = false;
    for (char32_t& point : points) {
        const bool is_mark = std::u32string_view{U".:'’·"}.find(point) != std::u32string::npos;
        if (is_letter(point)) {
            if (!std::exchange(is_in_word, true)) point = title_case(point);
        } else if (is_mark ? follows_mark : !is_of_name(point)) {
            is_in_word = false;
        }
        follows_mark = is_mark;
    }
    return hcl::utf8_of(points);
}

// Capitalizes each word. Whitespace and all ASCII punctuation except the underscore end a word.
JsonValue title_of_names(Given all) {
    std::u32string points = points_in(text_in(all[0]));
    bool begins = true;
    for (char32_t& point : points) {
        if (begins) point = title_case(point);
        begins = point < 0x80 ? !is_of_name(point) : hcl::is_space(point);
    }
    return hcl::utf8_of(points);
}

JsonValue untitled(Given all) {
    std::u32string points = points_in(string_in(all[0]));
    for (std::size_t i = 0; i < points.size(); ++i) {
        if (i == 0 || hcl::is_space(points[i - 1])) points[i] = hcl::lower_case(points[i]);
    }
    return hcl::utf8_of(points);
}

template <bool only_initials>
JsonValue without_blanks(Given all) {
    std::u32string out;
    bool begins = true;
    for (const char32_t point : points_in(string_in(all[0]))) {
        if (!hcl::is_space(point) && (begins || !only_initials)) out += point;
        begins = hcl::is_space(point);
    }
    return hcl::utf8_of(out);
}

enum class Word : std::uint8_t { connector, punctuation, capital, lower, number, other };

Word kind_of_character(char32_t c) {
    if (is_connector(c)) return Word::connector;
    if (is_digit(c)) return Word::number;
    if (is_letter(c)) return is_capital(c) ? Word::capital : Word::lower;
    return is_punctuation(c) ? Word::punctuation : Word::other;
}

// Returns the end of the word at `at`. A word is a run of one character class, but a capital
// followed by lower-case letters starts a new word, so HTTPServer splits into HTTP and Server.
std::size_t end_of_word(const std::vector<Word>& kinds, std::size_t at) {
    const auto end_of_run = [&](std::size_t from) {
        std::size_t end = from;
        while (end < kinds.size() && kinds[end] == kinds[from]) ++end;
        return end;
    };
    const std::size_t end = end_of_run(at);
    if (kinds[at] != Word::capital || end == kinds.size() || kinds[end] != Word::lower) return end;
    return end > at + 1 ? end - 1 : end_of_run(end);
}

// Converts to snake or kebab case. A number attaches to the preceding word unless lower-case
// letters follow it, as in bld4_floor_3rd.
template <char32_t connector>
JsonValue connected(Given all) {
    const std::u32string points = points_in(string_in(all[0]));
    spend_steps(points.size() / 2);
    std::vector<Word> kinds;
    for (const char32_t point : points) kinds.push_back(kind_of_character(point));
    std::u32string out;
    bool is_separated = true, is_in_number = false;
    for (std::size_t at = 0; at < points.size();) {
        const std::size_t end = end_of_word(kinds, at);
        const Word kind = kinds[at];
        const bool separates = kind == Word::connector || kind == Word::punctuation;
        const bool joins = is_in_number ? kind == Word::number || kind == Word::lower
                                        : kind == Word::number &&
                                              (end == kinds.size() || kinds[end] != Word::lower);
        if (!is_separated && !separates && !joins) out += connector;
        for (; at < end; ++at)
            out += kind == Word::connector ? connector : hcl::lower_case(points[at]);
        is_in_number = kind == Word::number || (is_in_number && kind == Word::lower);
        is_separated = separates;
    }
    return hcl::utf8_of(out);
}

// Converts to CamelCase. Only the last connector between two words is removed. If a word starts
// with several capitals, only the first stays upper case.
JsonValue camel_case(Given all) {
    const std::u32string points = points_in(string_in(all[0]));
    std::u32string out;
    bool has_word = false, lowers = false;
    for (std::size_t i = 0; i < points.size(); ++i) {
        const char32_t point = points[i];
        if (is_connector(point)) {
            if (!has_word || i + 1 == points.size() || is_connector(points[i + 1])) out += point;
            continue;
        }
        const bool begins = i == 0 || is_connector(points[i - 1]);
        lowers = is_capital(point) && (begins || lowers);
        out += begins ? hcl::upper_case(point) : lowers ? hcl::lower_case(point) : point;
        has_word = true;
    }
    return hcl::utf8_of(out);
}

}  // namespace

void add_word_functions(Functions& all) {
    define(all, {
                    {"toLower", 1, 1, in_case<hcl::lower_case>},
                    {"toUpper", 1, 1, in_case<hcl::upper_case>},
                    {"toTitle", 1, 1, title_of_words},
                    {"sprig_title", 1, 1, title_of_names},
                    {"sprig_untitle", 1, 1, untitled},
                    {"sprig_swapcase", 1, 1, in_case<other_case>},
                    {"sprig_nospace", 1, 1, without_blanks<false>},
                    {"sprig_initials", 1, 1, without_blanks<true>},
                    {"sprig_snakecase", 1, 1, connected<U'_'>},
                    {"sprig_kebabcase", 1, 1, connected<U'-'>},
                    {"sprig_camelcase", 1, 1, camel_case},
                });
}

}  // namespace drover::agent::go_template
