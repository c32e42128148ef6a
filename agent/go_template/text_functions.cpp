// Strings: their case, parts and encodings.
#include <openssl/hmac.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/reading.hpp"
#include "agent/go_template/values.hpp"
#include "engine/jobspec/hcl/characters.hpp"
#include "engine/jobspec/hcl/digest.hpp"
#include "engine/jobspec/hcl/text.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

std::string hex(std::string_view bytes) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string text;
    for (const char c : bytes) {
        text += digits[static_cast<unsigned char>(c) >> 4U];
        text += digits[static_cast<unsigned char>(c) & 15U];
    }
    return text;
}

std::string hmac(const std::string& message, const std::string& key) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> sum{};
    unsigned size = 0;
    HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
         reinterpret_cast<const unsigned char*>(message.data()), message.size(), sum.data(), &size);
    return hex({reinterpret_cast<const char*>(sum.data()), size});
}

template <char32_t (*Convert)(char32_t)>
std::string in_case(const std::string& text) {
    std::u32string points = points_in(text);
    for (char32_t& point : points) point = Convert(point);
    return hcl::utf8_of(points);
}

std::string title(const std::string& text) {
    std::u32string points = points_in(text);
    bool within = false;
    for (char32_t& point : points) {
        if (!within) point = hcl::upper_case(point);
        within = point > 0x7F || point == '_' || point == '\'' || (point >= '0' && point <= '9') ||
                 hcl::upper_case(point) != hcl::lower_case(point);
    }
    return hcl::utf8_of(points);
}

constexpr std::string_view blanks = " \t\r\n\v\f";

std::string trimmed(std::string text, std::string_view cut) {
    std::array<bool, 256> in_cut{};
    for (const char c : cut) in_cut[static_cast<unsigned char>(c)] = true;
    const auto is_cut = [&](char c) { return in_cut[static_cast<unsigned char>(c)]; };
    while (!text.empty() && is_cut(text.back())) text.pop_back();
    text.erase(text.begin(), std::ranges::find_if_not(text, is_cut));
    return text;
}

std::string replaced(const std::string& from, const std::string& to, const std::string& text) {
    if (from.empty()) refuse("what is to be replaced is empty");
    std::string out;
    for (std::size_t at = 0;;) {
        const std::size_t found = find_text(text, from, at);
        out.append(text, at, found - at);
        if (found == std::string::npos) return out;
        spend_steps();
        check_text_size(out.size() + to.size());
        out += to;
        at = found + from.size();
    }
}

JsonValue split(const Arguments& all) {
    const std::string separator = text_in(all[0]), text = text_in(all[1]);
    JsonValue::Array parts;
    if (separator.empty()) {
        for (const char32_t point : points_in(text)) {
            check_size({parts.size(), 0});
            parts.emplace_back(hcl::utf8_of(std::u32string(1, point)));
        }
        return parts;
    }
    for (std::size_t at = 0;;) {
        const std::size_t found = find_text(text, separator, at);
        check_size({parts.size(), 0});
        parts.emplace_back(text.substr(at, found - at));
        if (found == std::string::npos) return parts;
        at = found + separator.size();
    }
}

JsonValue split_to_map(const Arguments& all) {
    const std::string between = text_in(all[1]);
    JsonValue map{JsonValue::Object{}};
    const JsonValue parts = split({all[0], all[2]});
    spend_steps(parts.array()->size());
    for (const JsonValue& part : *parts.array()) {
        const std::size_t at = find_text(*part.text(), between);
        if (part.text()->empty()) continue;
        if (at == std::string::npos || between.empty())
            refuse("there is no \"" + between + "\" in \"" + *part.text() + "\"");
        member_slot(map, part.text()->substr(0, at)) = part.text()->substr(at + between.size());
    }
    return map;
}

std::string url_form(std::string text) {
    std::ranges::replace(text, '+', '-');
    std::ranges::replace(text, '/', '_');
    return text;
}

std::string decoded(std::string text, bool url) {
    if (url) {
        std::ranges::replace(text, '-', '+');
        std::ranges::replace(text, '_', '/');
    }
    const auto bytes = hcl::base64_decoded(text);
    if (!bytes) refuse(bytes.error());
    return *bytes;
}

// RE2 bounds the program that it compiles, but not the memory with which it parses a pattern.
std::string pattern_in(const JsonValue& value) {
    constexpr std::size_t pattern_bytes_max = 32UL << 10U;
    std::string pattern = text_in(value);
    if (pattern.size() > pattern_bytes_max)
        refuse_at_limit("the regular expression is longer than 32 KiB; use several shorter ones");
    return pattern;
}

// A match cannot be interrupted, so its worst case is paid for before it begins.
void check(const RE2& pattern, const std::string& text) {
    if (!pattern.ok()) refuse(pattern.pattern() + ": " + pattern.error());
    const auto program = static_cast<std::size_t>(pattern.ProgramSize());
    const auto groups = static_cast<std::size_t>(pattern.NumberOfCapturingGroups());
    constexpr std::size_t groups_max = 256;
    if (groups > groups_max)
        refuse_at_limit("the regular expression has more than 256 groups; write (?:...) for some");
    spend_steps(20 + pattern.pattern().size() + program +
                text.size() * program * (1 + groups / 16) / 32);
}

// $1, ${1} and ${name}, as Go's regexp expands them. What names no group is empty.
std::string expanded(const std::string& to, const RE2& pattern,
                     const std::vector<re2::StringPiece>& groups) {
    std::string out;
    for (std::size_t at = 0; at < to.size(); ++at) {
        if (to[at] != '$' || at + 1 == to.size()) {
            out += to[at];
            continue;
        }
        const bool braces = to[at + 1] == '{';
        const std::size_t begin = at + (braces ? 2 : 1);
        std::size_t end = begin;
        while (end < to.size() &&
               (std::isalnum(static_cast<unsigned char>(to[end])) != 0 || to[end] == '_'))
            ++end;
        if (to[begin] == '$' || end == begin || (braces && (end == to.size() || to[end] != '}'))) {
            out += '$';
            at += to[begin] == '$' ? 1 : 0;
            continue;
        }
        const std::string name = to.substr(begin, end - begin);
        std::size_t group = groups.size();
        if (name.find_first_not_of("0123456789") == std::string::npos && name.size() < 5)
            group = std::stoul(name);
        else if (const auto& names = pattern.NamedCapturingGroups(); names.contains(name))
            group = static_cast<std::size_t>(names.at(name));
        if (group < groups.size()) out += std::string{groups[group]};
        check_text_size(out.size());
        at = end - (braces ? 0 : 1);
    }
    return out;
}

JsonValue regex_replace(const Arguments& all) {
    const RE2 pattern{pattern_in(all[0]), RE2::Quiet};
    const std::string to = text_in(all[1]), text = text_in(all[2]);
    check(pattern, text);
    std::vector<re2::StringPiece> groups(
        static_cast<std::size_t>(pattern.NumberOfCapturingGroups()) + 1);
    std::string out;
    std::size_t at = 0, done = 0, scanned = 0;
    while (at <= text.size() && pattern.Match(text, at, text.size(), RE2::UNANCHORED, groups.data(),
                                              static_cast<int>(groups.size()))) {
        const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
        const std::size_t end = begin + groups[0].size();
        out += text.substr(done, begin - done);
        if (end > begin || begin != done || done == 0) out += expanded(to, pattern, groups);
        check_text_size(out.size());
        spend_steps(2 + to.size() / 8);
        // Each match may have scanned all the rest of the text.
        constexpr std::size_t scanned_between_checks = 4UL << 20U;
        scanned += (text.size() - at) * static_cast<std::size_t>(pattern.ProgramSize());
        if (scanned > scanned_between_checks) {
            scanned = 0;
            check_clock();
        }
        done = end;
        at = end > begin ? end : end + 1;
    }
    return out + text.substr(std::min(done, text.size()));
}

JsonValue regex_match(const Arguments& all) {
    const RE2 pattern{pattern_in(all[0]), RE2::Quiet};
    const std::string text = text_in(all[1]);
    check(pattern, text);
    return RE2::PartialMatch(text, pattern);
}

JsonValue indented(const Arguments& all) {
    const std::int64_t count = integer_in(all[0]);
    if (count < 0 || count > 1000) refuse("between 0 and 1000 blanks can stand before a line");
    const std::string margin(static_cast<std::size_t>(count), ' ');
    std::string out;
    bool begins = true;
    for (const char c : text_in(all[1])) {
        if (begins && c != '\n') {
            check_text_size(out.size());
            out += margin;
        }
        out += c;
        begins = c == '\n';
    }
    return out;
}

// A function of strings alone.
template <class Of>
Function of_text(Of of) {
    return {1, 1, [of](const Arguments& all) {
                const std::string text = text_in(all[0]);
                spend_steps(text.size() / 16);  // digests and encodings are slower than a copy
                return JsonValue{of(text)};
            }};
}
template <class Of>
Function of_texts(Of of) {
    return {2, 2,
            [of](const Arguments& all) { return JsonValue{of(text_in(all[0]), text_in(all[1]))}; }};
}
using Text = const std::string&;

}  // namespace

void add_text_functions(Functions& all) {
    all["toLower"] = of_text(in_case<hcl::lower_case>);
    all["toUpper"] = of_text(in_case<hcl::upper_case>);
    all["toTitle"] = of_text(title);
    all["trimSpace"] = of_text([](Text text) { return trimmed(text, blanks); });
    all["trim"] = of_texts([](Text cut, Text text) { return trimmed(text, cut); });
    all["trimPrefix"] = of_texts([](Text prefix, Text text) {
        return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
    });
    all["trimSuffix"] = of_texts([](Text suffix, Text text) {
        return text.ends_with(suffix) ? text.substr(0, text.size() - suffix.size()) : text;
    });
    all["replaceAll"] = {
        3, 3, [](const Arguments& one) {
            return JsonValue{replaced(text_in(one[0]), text_in(one[1]), text_in(one[2]))};
        }};
    all["split"] = {2, 2, split};
    all["splitToMap"] = {3, 3, split_to_map};
    all["indent"] = {2, 2, indented};
    all["regexReplaceAll"] = {3, 3, regex_replace};
    all["regexMatch"] = {2, 2, regex_match};
    all["base64Encode"] = of_text([](Text text) { return hcl::base64_encoded(text); });
    all["base64Decode"] = of_text([](Text text) { return decoded(text, false); });
    all["base64URLEncode"] = of_text([](Text text) { return url_form(hcl::base64_encoded(text)); });
    all["base64URLDecode"] = of_text([](Text text) { return decoded(text, true); });
    all["md5sum"] = of_text([](Text text) { return hex(hcl::md5(text)); });

    all["sha256Hex"] = of_text([](Text text) { return hex(hcl::sha256(text)); });
    all["hmacSHA256Hex"] = of_texts(hmac);
}

}  // namespace drover::agent::go_template
