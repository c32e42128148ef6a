// Regular expression functions. Empty matches and $1 follow the rules of Go's regexp package.
#include <re2/re2.h>

#include <cctype>
#include <vector>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "engine/base/pattern.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Limits the pattern's size, because RE2 bounds the compiled program but not the parser's memory.
std::string pattern_in(const JsonValue& value) {
    constexpr std::size_t pattern_bytes_max = 32UL << 10U;
    std::string pattern = text_in(value);
    if (pattern.size() > pattern_bytes_max)
        refuse_at_limit("the regular expression is longer than 32 KiB; use several shorter ones");
    spend_steps(20 + pattern.size());
    // Rewrite (?<name>...) to (?P<name>...), the only form that Debian's RE2 accepts. Escapes and
    // character classes are skipped.
    static const RE2 named{R"(^((?:\\.|\[(?:\\.|[^\\\]])*\]|[^\\\[])*?\(\?)(<\w))"};
    while (pattern.contains("(?<") && RE2::Replace(&pattern, named, "\\1P\\2"))
        spend_steps(pattern.size());
    return pattern;
}

// Iterates over the matches of a pattern in a text.
class Matches {
public:
    Matches(const JsonValue& pattern, const JsonValue& text)
        : source_{pattern_in(pattern)}, pattern_{compile_pattern(source_)}, text_{text_in(text)} {
        spend_steps(static_cast<std::size_t>(pattern_.steps));
        if (!pattern_.compiled) return;
        const auto groups = static_cast<std::size_t>(pattern_.compiled->NumberOfCapturingGroups());
        constexpr std::size_t groups_max = 256;
        if (groups > groups_max)
            refuse_at_limit(
                "the regular expression has more than 256 groups; write (?:...) for some");
        groups_.resize(groups + 1);
        // A match cannot be interrupted, so charge its worst-case cost in advance.
        spend_steps(text_.size() * program() * (1 + groups / 16) / 32);
    }

    [[nodiscard]] bool is_valid() const { return pattern_.compiled != nullptr; }

    // Advances to the next match. An empty match directly after the previous match is skipped.
    bool next() {
        if (!is_valid()) refuse(source_ + ": " + pattern_.error);
        previous_end_ = end_;
        do {
            if (at_ > text_.size() ||
                !pattern_.compiled->Match(text_, at_, text_.size(), RE2::UNANCHORED, groups_.data(),
                                          static_cast<int>(groups_.size())))
                return false;
            pay_for_match();
            begin_ = static_cast<std::size_t>(groups_[0].data() - text_.data());
            end_ = begin_ + groups_[0].size();
            at_ = end_ > begin_ ? end_ : end_ + std::max<std::size_t>(utf8_length(rest()), 1);
        } while (count_ > 0 && end_ == previous_end_);
        ++count_;
        return true;
    }

    [[nodiscard]] std::int64_t count() const { return count_; }
    [[nodiscard]] std::string match() const { return text_.substr(begin_, end_ - begin_); }
    // Returns the text between the previous match and the current match.
    [[nodiscard]] std::string before() const {
        return text_.substr(previous_end_, begin_ - previous_end_);
    }
    [[nodiscard]] std::string_view rest() const { return std::string_view{text_}.substr(end_); }
    [[nodiscard]] bool is_empty_at_begin() const { return end_ == 0; }
    [[nodiscard]] bool is_empty_at_end() const { return begin_ == text_.size(); }

    // Appends `to` with $1, ${1} and ${name} expanded. An unknown group expands to nothing.
    void append_expanded(std::string& out, const std::string& to) const {
        for (std::size_t at = 0; at < to.size(); ++at) {
            if (to[at] != '$' || at + 1 == to.size()) {
                out += to[at];
                continue;
            }
            const bool braces = to[at + 1] == '{';
            const std::size_t begin = at + (braces ? 2 : 1);
            std::size_t end = begin;
            while (std::isalnum(static_cast<unsigned char>(to[end])) != 0 || to[end] == '_') ++end;
            if (end == begin || (braces && to[end] != '}')) {
                out += '$';
                at += to[at + 1] == '$' ? 1U : 0U;
                continue;
            }
            out += group(to.substr(begin, end - begin));
            check_text_size(out.size());
            at = end - (braces ? 0 : 1);
        }
    }

private:
    [[nodiscard]] std::size_t program() const {
        return static_cast<std::size_t>(pattern_.compiled->ProgramSize());
    }

    // Checks the clock periodically, assuming that each match has scanned all the remaining text.
    void pay_for_match() {
        constexpr std::size_t scanned_between_checks = 4UL << 20U;
        spend_steps(2);
        scanned_ += (text_.size() - at_) * program();
        if (scanned_ <= scanned_between_checks) return;
        scanned_ = 0;
        check_clock();
    }

    [[nodiscard]] std::string group(const std::string& name) const {
        std::int64_t number = parse_whole(name, 10).value_or(-1);
        if (name.size() > 1 && name[0] == '0') number = -1;
        if (const auto& names = pattern_.compiled->NamedCapturingGroups(); names.contains(name))
            number = names.at(name);
        if (number < 0 || number >= std::ssize(groups_)) return {};
        return std::string{groups_[static_cast<std::size_t>(number)]};
    }

    std::string source_;
    Pattern pattern_;
    std::string text_;
    std::vector<re2::StringPiece> groups_;
    std::size_t at_ = 0, begin_ = 0, end_ = 0, previous_end_ = 0, scanned_ = 0;
    std::int64_t count_ = 0;
};

JsonValue regex_replaced(Matches matches, const std::string& to, bool expands) {
    std::string out;
    while (matches.next()) {
        spend_steps(to.size() / 8);
        out += matches.before();
        if (expands)
            matches.append_expanded(out, to);
        else
            out += to;
        check_text_size(out.size());
    }
    return out.append(matches.rest());
}

JsonValue first_match(Given all) {
    Matches matches{string_in(all[0]), string_in(all[1])};
    return matches.next() ? matches.match() : "";
}

// Returns at most as many matches as the third argument says, or all if that argument is negative.
JsonValue all_matches(Given all) {
    Matches matches{string_in(all[0]), string_in(all[1])};
    const std::int64_t most = integer_in(all[2]);
    JsonValue::Array out;
    while (matches.count() != most && matches.next()) {
        check_size({out.size(), 0});
        out.emplace_back(matches.match());
    }
    return out.empty() ? nil_list() : JsonValue{std::move(out)};
}

JsonValue regex_split(Given all) {
    Matches matches{string_in(all[0]), string_in(all[1])};
    const std::int64_t most = integer_in(all[2]);
    if (most == 0) return nil_list();
    JsonValue::Array out;
    while (std::ssize(out) + 1 != most && matches.next()) {
        check_size({out.size(), 0});
        if (!matches.is_empty_at_begin()) out.emplace_back(matches.before());
    }
    const bool has_rest =
        all[1].text()->empty() ? !all[0].text()->empty() : !matches.is_empty_at_end();
    if (has_rest) out.emplace_back(std::string{matches.rest()});
    return out;
}

JsonValue quoted_pattern(Given all) {
    std::string out;
    for (const char c : string_in(all[0])) {
        if (std::string_view{"\\.+*?()|[]{}^$"}.contains(c)) out += '\\';
        out += c;
    }
    spend_steps(out.size() / 16);
    return out;
}

}  // namespace

void add_regex_functions(Functions& all) {
    define(
        all,
        {
            {"regexMatch", 2, 2, [](Given a) -> JsonValue { return Matches{a[0], a[1]}.next(); }},
            {"regexReplaceAll", 3, 3,
             [](Given a) { return regex_replaced({a[0], a[2]}, text_in(a[1]), true); }},
            {"sprig_regexMatch", 2, 2,
             [](Given a) -> JsonValue {
                 Matches matches{a[0], a[1]};
                 return matches.is_valid() && matches.next();
             }},
            {"sprig_regexReplaceAll", 3, 3,
             [](Given a) { return regex_replaced({a[0], a[1]}, text_in(a[2]), true); }},
            {"sprig_regexReplaceAllLiteral", 3, 3,
             [](Given a) {
                 return regex_replaced({string_in(a[0]), string_in(a[1])}, string_in(a[2]), false);
             }},
            {"sprig_regexFind", 2, 2, first_match},
            {"sprig_regexFindAll", 3, 3, all_matches},
            {"sprig_regexSplit", 3, 3, regex_split},
            {"sprig_regexQuoteMeta", 1, 1, quoted_pattern},
        });
}

}  // namespace drover::agent::go_template
