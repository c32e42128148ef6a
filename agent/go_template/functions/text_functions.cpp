// String functions that trim, split, join and indent.
#include <algorithm>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"
#include "engine/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

JsonValue trim_prefix(Given all) {
    const std::string prefix = text_in(all[0]), text = text_in(all[1]);
    return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
}

JsonValue trim_suffix(Given all) {
    const std::string suffix = text_in(all[0]), text = text_in(all[1]);
    return text.ends_with(suffix) ? text.substr(0, text.size() - suffix.size()) : text;
}

// As in consul-template, the text is trimmed before splitting, and an empty text gives an empty
// list.
JsonValue::Array trimmed_parts(const JsonValue& separator, const JsonValue& whole) {
    const std::string between = text_in(separator), text = without_spaces(text_in(whole));
    return text.empty() ? JsonValue::Array{} : split_text(text, between);
}

JsonValue split_to_map(Given all) {
    const std::string between = text_in(all[1]);
    JsonValue map{JsonValue::Object{}};
    for (const JsonValue& part : trimmed_parts(all[0], all[2])) {
        spend_steps();
        const std::string& pair = *part.text();
        const std::size_t at = find_text(pair, between);
        if (at != std::string::npos)
            member_slot(map, pair.substr(0, at)) = pair.substr(at + between.size());
    }
    return string_map(std::move(map));
}

// Splits a string into a map with the keys _0, _1 and so on.
JsonValue numbered_parts(Given all) {
    JsonValue::Object members;
    const std::int64_t most = all.size() > 2 ? integer_in(all[1]) : -1;
    for (JsonValue& part : split_text(string_in(all.back()), string_in(all[0]), most))
        members.emplace_back("_" + std::to_string(members.size()), std::move(part));
    return string_map(sorted(std::move(members)));
}

JsonValue join_texts(Given all) {
    const std::string between = text_in(all[0]);
    std::string out;
    const auto& list = list_in(all[1]);
    for (const auto& one : list) {
        if (&one != &list.front()) out += between;
        out += text_in(one);
        check_text_size(out.size());
    }
    return out;
}

std::string margin_of(std::int64_t count) {
    if (count < 0) refuse("the number of spaces must not be negative");
    check_text_size(static_cast<std::size_t>(count));
    spend_reading({0, static_cast<std::size_t>(count)});
    return std::string(static_cast<std::size_t>(count), ' ');
}

// Indents every line that is not empty.
JsonValue indented(Given all) {
    const std::string margin = margin_of(integer_in(all[0]));
    std::string out;
    bool begins = true;
    for (const char c : text_in(all[1])) {
        if (begins && c != '\n') {
            check_text_size(out.size() + margin.size());
            out += margin;
        }
        out += c;
        begins = c == '\n';
    }
    return out;
}

std::string all_lines_indented(Given all) {
    const std::string margin = margin_of(integer_in(all[0]));
    return margin + replaced_text(text_in(all[1]), "\n", '\n' + margin);
}

// Keeps the first N bytes, or the last bytes if N is negative.
JsonValue truncated(Given all) {
    const std::int64_t count = integer_of(all[0]);
    const std::string text = text_in(all[1]);
    if (count >= 0) return text.substr(0, static_cast<std::size_t>(count));
    return text.substr(
        static_cast<std::size_t>(std::max<std::int64_t>(std::ssize(text) + count, 0)));
}

JsonValue substring(Given all) {
    const std::string text = text_in(all[2]);
    const std::int64_t size = std::ssize(text);
    const std::int64_t begin = std::clamp<std::int64_t>(integer_of(all[0]), 0, size);
    const std::int64_t end =
        integer_of(all[1]) < 0 ? size : std::clamp(integer_of(all[1]), begin, size);
    return text.substr(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin));
}

JsonValue repeated(Given all) {
    const std::int64_t count = integer_of(all[0]);
    const std::string text = text_in(all[1]);
    constexpr std::size_t bytes_max = 16UL << 20U;
    if (count > 0 && text.size() > bytes_max / static_cast<std::size_t>(count))
        refuse("the string becomes longer than 16 MiB");
    std::string out;
    for (std::int64_t i = 0; i < count && !text.empty(); ++i) out += text;
    return out;
}

// Shortens the text to at most `width` bytes, including the ellipses, and keeps the byte at `from`.
JsonValue abbreviated(Given all) {
    const std::string& text = string_in(all.back());
    const std::int64_t from = all.size() > 2 ? integer_in(all[0]) : 0;
    const std::int64_t width = integer_in(all[all.size() - 2]);
    if (width < (from > 0 ? 7 : 4) || std::ssize(text) <= width) return text;
    const auto kept = static_cast<std::size_t>(width) - 3, last = text.size() - kept;
    const std::size_t begin =
        std::min(static_cast<std::size_t>(std::max<std::int64_t>(from, 0)), last);
    if (begin <= 4) return text.substr(0, kept) + "...";
    return "..." + (begin == last ? text.substr(last) : text.substr(begin, kept - 3) + "...");
}

JsonValue wrapped(Given all) {
    const bool cuts_words = all.size() > 2;
    const auto width = static_cast<std::size_t>(std::max<std::int64_t>(integer_in(all[0]), 1));
    const std::string line_end =
        cuts_words && !string_in(all[1]).empty() ? string_in(all[1]) : "\n";
    std::string_view rest = string_in(all.back());
    std::string out;
    while (rest.size() > width) {
        spend_steps();
        std::size_t end = rest[0] == ' ' ? 0 : rest.rfind(' ', width);
        const bool is_in_word = end == rest.npos && cuts_words;
        if (end == rest.npos) end = cuts_words ? width : rest.find(' ', width);
        if (end == rest.npos) break;
        if (end > 0) out.append(rest.substr(0, end)).append(line_end);
        check_text_size(out.size());
        rest.remove_prefix(end + (is_in_word ? 0 : 1));
    }
    return out.append(rest);
}

// Joins the non-null arguments with spaces, each enclosed in `quote`.
template <char quote>
JsonValue listed(Given all) {
    std::string out;
    bool is_first = true;
    for (const auto& one : all) {
        if (one.is_null()) continue;
        if (!std::exchange(is_first, false)) out += ' ';
        out += quote == '"' ? quoted_text(shown(one))
               : quote == 0 ? shown(one)
                            : quote + shown(one) + quote;
        check_text_size(out.size());
    }
    return out;
}

JsonValue plural(Given all) {
    const std::string &one = string_in(all[0]), &many = string_in(all[1]);
    return integer_in(all[2]) == 1 ? one : many;
}

JsonValue shuffled(Given all) {
    std::u32string points = points_in(string_in(all[0]));
    for (std::size_t left = points.size(); left > 1; --left)
        std::swap(points[left - 1], points[random_below(left)]);
    return hcl::utf8_of(points);
}

}  // namespace

void add_text_functions(Functions& all) {
    define(
        all,
        {
            {"trimSpace", 1, 1, [](Given a) -> JsonValue { return without_spaces(text_in(a[0])); }},
            {"trim", 2, 2,
             [](Given a) -> JsonValue { return without_ends(text_in(a[1]), text_in(a[0])); }},
            {"trimPrefix", 2, 2, trim_prefix},
            {"trimSuffix", 2, 2, trim_suffix},
            {"replaceAll", 3, 3,
             [](Given a) -> JsonValue {
                 return replaced_text(text_in(a[2]), text_in(a[0]), text_in(a[1]));
             }},
            {"split", 2, 2, [](Given a) -> JsonValue { return trimmed_parts(a[0], a[1]); }},
            {"splitToMap", 3, 3, split_to_map},
            {"join", 2, 2, join_texts},
            {"indent", 2, 2, indented},
        });
    define(all,
           {
               {"sprig_hello", 0, 0, [](Given) -> JsonValue { return "Hello!"; }},
               {"sprig_split", 2, 2, numbered_parts},
               {"sprig_splitn", 3, 3, numbered_parts},
               {"sprig_splitList", 2, 2,
                [](Given a) -> JsonValue { return split_text(text_in(a[1]), text_in(a[0])); }},
               {"sprig_indent", 2, 2, [](Given a) -> JsonValue { return all_lines_indented(a); }},
               {"sprig_nindent", 2, 2,
                [](Given a) -> JsonValue { return '\n' + all_lines_indented(a); }},
               {"sprig_trunc", 2, 2, truncated},
               {"sprig_substr", 3, 3, substring},
               {"sprig_repeat", 2, 2, repeated},
               {"sprig_abbrev", 2, 2, abbreviated},
               {"sprig_abbrevboth", 3, 3, abbreviated},
               {"sprig_wrap", 2, 2, wrapped},
               {"sprig_wrapWith", 3, 3, wrapped},
               {"sprig_cat", 0, any_count, listed<'\0'>, Takes::printed},
               {"sprig_quote", 0, any_count, listed<'"'>, Takes::printed},
               {"sprig_squote", 0, any_count, listed<'\''>, Takes::printed},
               {"sprig_plural", 3, 3, plural},
               {"sprig_shuffle", 1, 1, shuffled},
               {"sprig_hasPrefix", 2, 2,
                [](Given a) -> JsonValue { return text_in(a[1]).starts_with(text_in(a[0])); }},
               {"sprig_hasSuffix", 2, 2,
                [](Given a) -> JsonValue { return text_in(a[1]).ends_with(text_in(a[0])); }},
           });
}

}  // namespace drover::agent::go_template
