// Sprig's semantic versions and version ranges. The code for job constraints is not reused, because
// it has different operators and orders prereleases differently.
#include <re2/re2.h>

#include <array>
#include <compare>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr const char* version_type = "*semver.Version";

struct Version {
    std::array<std::int64_t, 3> numbers{};
    std::size_t given = 0;  // how many numbers precede the first missing one or wildcard
    std::string prerelease{}, metadata{};
};

bool is_number_text(const std::string& text) {
    return text.find_first_not_of("0123456789") == std::string::npos;
}

Version version_in(const std::string& text, bool is_pattern = false) {
    static const RE2 shape{R"(v?([0-9]+|[xX*])(?:\.([0-9]+|[xX*]))?(?:\.([0-9]+|[xX*]))?)"
                           R"((?:-([0-9A-Za-z-]+(?:\.[0-9A-Za-z-]+)*))?)"
                           R"((?:\+([0-9A-Za-z-]+(?:\.[0-9A-Za-z-]+)*))?)"};
    static const RE2 leading_zero{R"((^|\.)0[0-9]+(\.|$))"};
    spend_steps(20 + text.size());
    Version version;
    std::array<std::string, 3> parts;
    bool is_valid = RE2::FullMatch(text, shape, parts.data(), &parts[1], &parts[2],
                                   &version.prerelease, &version.metadata) &&
                    !RE2::PartialMatch(version.prerelease, leading_zero);
    for (std::size_t i = 0; i < parts.size(); ++i) {
        const auto number = parse_whole(parts[i], 10);
        if (number && *number < INT64_MAX) {
            if (version.given == i) version.numbers[version.given++] = *number;
        } else if (!parts[i].empty() && (!is_pattern || is_number_text(parts[i]))) {
            is_valid = false;
        }
    }
    if (!is_valid) refuse("\"" + text + "\" is not a semantic version, such as 1.2.3");
    return version;
}

std::strong_ordering compare_versions(const Version& a, const Version& b) {
    if (a.numbers != b.numbers) return a.numbers <=> b.numbers;
    if (a.prerelease.empty() || b.prerelease.empty())
        return a.prerelease.empty() <=> b.prerelease.empty();
    spend_steps(a.prerelease.size() + b.prerelease.size());
    const JsonValue::Array left = split_text(a.prerelease, "."),
                           right = split_text(b.prerelease, ".");
    for (std::size_t i = 0; i < std::min(left.size(), right.size()); ++i) {
        // Numeric identifiers sort before words, and a number with fewer digits is smaller.
        const std::string &x = *left[i].text(), &y = *right[i].text();
        const auto rank = [](const std::string& one) {
            return is_number_text(one) ? one.size() : SIZE_MAX;
        };
        if (x != y) return rank(x) != rank(y) ? rank(x) <=> rank(y) : x.compare(y) <=> 0;
    }
    return left.size() <=> right.size();
}

// Tests a version against one bound. A prerelease matches only if the bound is also a prerelease.
bool fits_bound(const Version& version, const std::string& relation, const Version& bound) {
    const bool is_exact = bound.given == 3;
    const auto order = compare_versions(version, bound);
    if (relation == "!=" && is_exact) return order != 0;
    if (!version.prerelease.empty() && bound.prerelease.empty()) return false;
    const auto agrees_in = [&](std::size_t count) {
        return std::equal(bound.numbers.begin(), bound.numbers.begin() + count,
                          version.numbers.begin());
    };
    const bool is_within = is_exact ? order == 0 : agrees_in(bound.given);
    if (relation == "!=") return !is_within;
    if (relation == ">") return order > 0 && !is_within;
    if (relation == "<") return order < 0;
    if (relation == ">=" || relation == "=>") return order >= 0;
    if (relation == "<=" || relation == "=<") return order < 0 || is_within;
    if (relation == "^") {  // must match up to the bound's first non-zero number
        std::size_t count = std::min<std::size_t>(1, bound.given);
        while (count < bound.given && bound.numbers[count - 1] == 0) ++count;
        return order >= 0 && agrees_in(count);
    }
    if (!relation.starts_with('~')) return order >= 0 && is_within;
    const bool is_any = is_exact && bound.numbers == std::array<std::int64_t, 3>{};
    return order >= 0 && (is_any || agrees_in(std::min<std::size_t>(bound.given, 2)));
}

// Tests a version against a range such as ">= 1.2, < 2 || 3 - 4".
JsonValue fits_range(Given all) {
    static const RE2 span{R"(([^\s,|]+)\s+-\s+([^\s,|]+))"};
    static const RE2 bound{R"(\s*(!=|>=|=>|<=|=<|~>|[=<>~^]|)\s*([^\s,]+)\s*,?\s*)"};
    std::string range = string_in(all[0]);
    const Version version = version_in(string_in(all[1]));
    constexpr std::size_t range_bytes_max = 4096;
    if (range.size() > range_bytes_max) refuse_at_limit("the range is longer than 4 KiB");
    spend_steps(20 + range.size());
    (void)RE2::GlobalReplace(&range, span, ">=\\1, <=\\2");
    bool fits = false;
    for (const JsonValue& choice : split_text(range, "||")) {
        re2::StringPiece rest{*choice.text()};
        bool fits_all = true;
        do {
            std::string relation, pattern;
            if (!RE2::Consume(&rest, bound, &relation, &pattern))
                refuse("\"" + string_in(all[0]) + "\" is not a version range, such as >= 1.2");
            fits_all = fits_bound(version, relation, version_in(pattern, true)) && fits_all;
        } while (!rest.empty());
        fits = fits || fits_all;
    }
    return fits;
}

JsonValue value_of_version(const std::string& original) {
    const Version version = version_in(original);
    const auto& [major, minor, patch] = version.numbers;
    std::string text =
        std::to_string(major) + '.' + std::to_string(minor) + '.' + std::to_string(patch);
    if (!version.prerelease.empty()) text += '-' + version.prerelease;
    if (!version.metadata.empty()) text += '+' + version.metadata;
    return with_fields(text, {{type_field, version_type},
                              {"Major", major},
                              {"Minor", minor},
                              {"Patch", patch},
                              {"Prerelease", version.prerelease},
                              {"Metadata", version.metadata},
                              {"Original", original}});
}

// Increments one part of a version. Incrementing the patch of a prerelease gives its release.
template <std::size_t place>
JsonValue next_version(Given all) {
    const Version version = version_in(string_in(all[0]));
    std::string text;
    for (std::size_t i = 0; i < 3; ++i) {
        const bool rises = i == place && (place < 2 || version.prerelease.empty());
        text += (i > 0 ? "." : "") +
                std::to_string(i > place ? 0 : version.numbers[i] + (rises ? 1 : 0));
    }
    return value_of_version(text);
}

int order_of_versions(Given all) {
    const auto order =
        compare_versions(version_in(string_in(all[0])), version_in(string_in(all[1])));
    return order < 0 ? -1 : order > 0 ? 1 : 0;
}

}  // namespace

void add_version_functions(Functions& all) {
    define(all,
           {
               {"sprig_semver", 1, 1, [](Given a) { return value_of_version(string_in(a[0])); }},
               {"sprig_semverCompare", 2, 2, fits_range},
               {"*semver.Version.IncMajor", 1, 1, next_version<0>},
               {"*semver.Version.IncMinor", 1, 1, next_version<1>},
               {"*semver.Version.IncPatch", 1, 1, next_version<2>},
               {"*semver.Version.Compare", 2, 2,
                [](Given a) -> JsonValue { return order_of_versions(a); }},
               {"*semver.Version.LessThan", 2, 2,
                [](Given a) -> JsonValue { return order_of_versions(a) < 0; }},
               {"*semver.Version.GreaterThan", 2, 2,
                [](Given a) -> JsonValue { return order_of_versions(a) > 0; }},
               {"*semver.Version.Equal", 2, 2,
                [](Given a) -> JsonValue { return order_of_versions(a) == 0; }},
           });
}

}  // namespace drover::agent::go_template
