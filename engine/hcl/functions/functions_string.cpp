// Functions over text. Positions and lengths count characters, as people see them.
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "engine/base/pattern.hpp"
#include "engine/hcl/characters.hpp"
#include "engine/hcl/function.hpp"

namespace drover::hcl {
namespace {

Value chomp(Arguments& arguments) {
    std::string text = arguments.text(0);
    text.erase(text.find_last_not_of("\r\n") + 1);
    return Value::string(std::move(text));
}

Value indent(Arguments& arguments) {
    const std::int64_t width = arguments.integer(0);
    const std::string text = arguments.text(1);
    if (width < 0 || width > 1000) return arguments.fail(0, "must be between 0 and 1000");
    std::string result;
    for (const char c : text) {
        result += c;
        if (c == '\n') result.append(static_cast<std::size_t>(width), ' ');
        if (result.size() > Value::weight_max) return arguments.too_large();
    }
    return Value::string(std::move(result));
}

Value join(Arguments& arguments) {
    const std::string separator = arguments.text(0);
    std::string result;
    bool first = true;
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        for (const Value& item : arguments.list(i)) {
            const std::optional<std::string> text = to_string(item);
            if (!text) return arguments.fail(i, "must be a list of strings");
            if (!std::exchange(first, false)) result += separator;
            result += *text;
            if (result.size() > Value::weight_max) return arguments.too_large();
        }
    }
    return Value::string(std::move(result));
}

template <char32_t (*Map)(char32_t)>
Value map_case(Arguments& arguments) {
    std::u32string text = code_points_of(arguments.text(0));
    std::transform(text.begin(), text.end(), text.begin(), Map);
    return Value::string(utf8_of(text));
}

// What divides words: among ASCII all but letters, digits and the underscore, else only blanks.
bool divides_words(char32_t c) {
    if (c >= 0x80) return is_space(c);
    return !(c >= '0' && c <= '9') && !(c >= 'a' && c <= 'z') && !(c >= 'A' && c <= 'Z') &&
           c != '_';
}

Value title(Arguments& arguments) {
    std::u32string text = code_points_of(arguments.text(0));
    bool starts_word = true;
    for (char32_t& c : text) {
        if (starts_word) c = upper_case(c);
        starts_word = divides_words(c);
    }
    return Value::string(utf8_of(text));
}

// A search compares the pattern at each position of the text.
bool spend_on_search(Arguments& arguments, std::string_view text, std::string_view pattern) {
    return arguments.spend(text.size() * (pattern.size() / 64) / 16);
}

// Nothing is found before each code point and at the end: replace("ab", "", "-") is "-a-b-".
Value replace(Arguments& arguments) {
    const std::string text = arguments.text(0);
    const std::string from = arguments.text(1);
    const std::string to = arguments.text(2);
    if (!spend_on_search(arguments, text, from)) return {};
    std::string result;
    std::size_t at = 0;
    while (result.size() <= Value::weight_max) {
        const std::size_t found = text.find(from, at);
        result.append(text, at, found - at);
        if (found == std::string::npos) return Value::string(std::move(result));
        result += to;
        at = found + from.size();
        if (!from.empty()) continue;
        if (at == text.size()) return Value::string(std::move(result));
        do {
            result += text[at++];
        } while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U);
    }
    return arguments.too_large();
}

// Expands $1, ${1} and ${name} of a replacement; $$ is a dollar sign.
std::string expand(const RE2& pattern, std::string_view replacement,
                   const std::vector<re2::StringPiece>& groups) {
    std::string result;
    for (std::size_t at = 0; at < replacement.size() && result.size() <= Value::weight_max;) {
        if (replacement[at] != '$' || at + 1 == replacement.size()) {
            result += replacement[at++];
            continue;
        }
        const bool braced = replacement[at + 1] == '{';
        std::size_t end = at + (braced ? 2 : 1);
        const std::size_t start = end;
        const auto is_word = [](char c) {
            return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                   c == '_';
        };
        while (end < replacement.size() && is_word(replacement[end])) ++end;
        const std::string name{replacement.substr(start, end - start)};
        const bool closed = !braced || (end < replacement.size() && replacement[end] == '}');
        if (name.empty() || !closed) {
            const bool escaped = replacement[at + 1] == '$';
            result += '$';
            at += escaped ? 2 : 1;
            continue;
        }
        const auto named = pattern.NamedCapturingGroups().find(name);
        const std::optional<Number> numbered = Number::parse(name);
        std::size_t group = groups.size();
        if (named != pattern.NamedCapturingGroups().end()) {
            group = static_cast<std::size_t>(named->second);
        } else if (numbered && numbered->as_int64()) {
            group = static_cast<std::size_t>(*numbered->as_int64());
        }
        if (group < groups.size()) result.append(groups[group].data(), groups[group].size());
        at = end + (braced ? 1 : 0);
    }
    return result;
}

Value regex_replace(Arguments& arguments) {
    const std::string text = arguments.text(0);
    const std::string replacement = arguments.text(2);
    constexpr std::size_t pattern_size_max = std::size_t{64} << 10;
    if (arguments[1].weight() > pattern_size_max) return arguments.fail(1, "is longer than 64 KiB");
    if (!arguments.spend(16 * arguments[1].weight())) return {};
    const Pattern read = compile_pattern(arguments.text(1));
    if (!arguments.spend(8 * static_cast<std::size_t>(read.steps))) return {};
    if (!read.compiled) return arguments.fail(1, "is no regular expression: " + read.error);
    const RE2& pattern = *read.compiled;
    const auto program = static_cast<std::size_t>(pattern.ProgramSize());
    if (!arguments.spend(text.size() * program / 64)) return {};
    std::vector<re2::StringPiece> groups(
        static_cast<std::size_t>(pattern.NumberOfCapturingGroups()) + 1);
    std::string result;
    std::size_t copied = 0;  // up to here the text is in the result
    std::size_t at = 0;
    bool matched_before = false;
    while (at <= text.size() && pattern.Match(text, at, text.size(), RE2::UNANCHORED, groups.data(),
                                              static_cast<int>(groups.size()))) {
        // The search for each match may have read all the rest of the text.
        if (!arguments.spend(groups.size() + replacement.size() + (text.size() - at) / 64)) {
            return {};
        }
        const auto start = static_cast<std::size_t>(groups[0].data() - text.data());
        // Nothing, found right after a match, belongs to that match.
        if (!groups[0].empty() || start != copied || !matched_before) {
            result.append(text, copied, start - copied);
            result += expand(pattern, replacement, groups);
            copied = start + groups[0].size();
            matched_before = true;
        }
        at = start + groups[0].size();
        if (groups[0].empty()) ++at;
        while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U) ++at;
        if (result.size() > Value::weight_max) return arguments.too_large();
    }
    result.append(text, copied);
    return Value::string(std::move(result));
}

Value split(Arguments& arguments) {
    const std::string separator = arguments.text(0);
    const std::string text = arguments.text(1);
    if (!spend_on_search(arguments, text, separator)) return {};
    constexpr std::size_t count_max = Value::weight_max / Value::weight_each;
    List parts;
    if (separator.empty()) {
        for (const char32_t c : code_points_of(text)) {
            if (parts.size() == count_max) return arguments.too_large();
            parts.push_back(Value::string(utf8_of(std::u32string_view{&c, 1})));
        }
        return Value::list(std::move(parts));
    }
    for (std::size_t at = 0;;) {
        if (parts.size() == count_max) return arguments.too_large();
        const std::size_t found = text.find(separator, at);
        parts.push_back(Value::string(text.substr(at, found - at)));
        if (found == std::string::npos) return Value::list(std::move(parts));
        at = found + separator.size();
    }
}

Value strlen_of(Arguments& arguments) {
    const std::string text = arguments.text(0);
    if (!arguments.spend_on_characters(text)) return {};
    return Value::number(static_cast<std::int64_t>(character_count(text)));
}

Value strrev(Arguments& arguments) {
    const std::string text = arguments.text(0);
    if (!arguments.spend_on_characters(text)) return {};
    return Value::string(reversed_characters(text));
}

// substr(text, offset, length): a negative offset counts from the end; a negative length means the
// rest.
Value substr(Arguments& arguments) {
    const std::string text = arguments.text(0);
    std::int64_t start = arguments.integer(1);
    const std::int64_t length = arguments.integer(2);
    if (!arguments.spend_on_characters(text)) return {};
    if (start < 0) {
        start = std::max<std::int64_t>(0, start + static_cast<std::int64_t>(character_count(text)));
    }
    std::string_view rest = text;
    take_characters(rest, static_cast<std::size_t>(start));
    if (length >= 0) rest = take_characters(rest, static_cast<std::size_t>(length));
    return Value::string(std::string{rest});
}

template <class Removed>
Value trimmed(const std::string& text, Removed removed) {
    const std::u32string all = code_points_of(text);
    const auto first = std::find_if_not(all.begin(), all.end(), removed);
    const auto last = std::find_if_not(all.rbegin(), all.rend(), removed).base();
    return Value::string(first < last ? utf8_of(std::u32string{first, last}) : std::string{});
}

Value trim(Arguments& arguments) {
    std::u32string set = code_points_of(arguments.text(1));
    std::ranges::sort(set);
    return trimmed(arguments.text(0),
                   [&](char32_t c) { return std::ranges::binary_search(set, c); });
}

Value trimprefix(Arguments& arguments) {
    const std::string text = arguments.text(0);
    const std::string prefix = arguments.text(1);
    return Value::string(text.starts_with(prefix) ? text.substr(prefix.size()) : text);
}

Value trimsuffix(Arguments& arguments) {
    const std::string text = arguments.text(0);
    const std::string suffix = arguments.text(1);
    return Value::string(text.ends_with(suffix) ? text.substr(0, text.size() - suffix.size())
                                                : text);
}

Value trimspace(Arguments& arguments) { return trimmed(arguments.text(0), is_space); }

constexpr std::array table{
    Function{"chomp", 1, 1, chomp},
    Function{"indent", 2, 2, indent},
    Function{"join", 2, Function::any_count, join},
    Function{"lower", 1, 1, map_case<lower_case>},
    Function{"regex_replace", 3, 3, regex_replace},
    Function{"replace", 3, 3, replace},
    Function{"split", 2, 2, split},
    Function{"strlen", 1, 1, strlen_of},
    Function{"strrev", 1, 1, strrev},
    Function{"substr", 3, 3, substr},
    Function{"title", 1, 1, title},
    Function{"trim", 2, 2, trim},
    Function{"trimprefix", 2, 2, trimprefix},
    Function{"trimspace", 1, 1, trimspace},
    Function{"trimsuffix", 2, 2, trimsuffix},
    Function{"upper", 1, 1, map_case<upper_case>},
};

}  // namespace

std::span<const Function> string_functions() { return table; }

}  // namespace drover::hcl
