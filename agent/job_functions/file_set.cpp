#include "agent/job_functions/file_set.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t files_max = 10'000;
constexpr std::string_view special = "*?[{\\";

// Translates a glob pattern to a regular expression.
std::string expression_of(std::string_view pattern) {
    std::string text;
    std::size_t choices = 0;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        const char c = pattern[at];
        if (pattern.substr(at).starts_with("**/")) {
            text += "(?:.*/)?";
            at += 2;
        } else if (pattern.substr(at).starts_with("**")) {
            text += ".*";
            ++at;
        } else if (c == '*') {
            text += "[^/]*";
        } else if (c == '?') {
            text += "[^/]";
        } else if (c == '[') {
            const std::size_t end = pattern.find(']', at + 2);
            if (end == std::string_view::npos) return "[";  // an invalid regex, for an error later
            std::string letters{pattern.substr(at + 1, end - at - 1)};
            if (letters.starts_with('!')) letters[0] = '^';
            text += "[" + letters + "]";
            at = end;
        } else if (c == '{') {
            text += "(?:";
            ++choices;
        } else if (c == '}' && choices > 0) {
            text += ")";
            --choices;
        } else if (c == ',' && choices > 0) {
            text += "|";
        } else {
            if (c == '\\' && at + 1 < pattern.size()) ++at;
            text += RE2::QuoteMeta(std::string{pattern[at]});
        }
    }
    return text;
}

// Splits a pattern into its leading directories without wildcards, and the rest.
std::pair<fs::path, std::string> split_at_wildcard(const fs::path& whole) {
    fs::path plain;
    std::string rest;
    for (const fs::path& part : whole) {
        const bool is_plain =
            rest.empty() && part.string().find_first_of(special) == std::string::npos;
        if (is_plain) {
            plain /= part;
        } else {
            rest += (rest.empty() ? "" : "/") + part.string();
        }
    }
    return {plain, rest};
}

}  // namespace

Result<std::vector<std::string>> file_set(const std::string& folder, const std::string& pattern) {
    const fs::path root = fs::path{folder.empty() ? "." : folder}.lexically_normal();
    const auto [top, below] = split_at_wildcard((root / pattern).lexically_normal());
    std::vector<std::string> names;
    std::error_code error;
    if (below.empty()) {
        if (fs::is_regular_file(top, error))
            names.push_back(top.lexically_relative(root).generic_string());
        return names;
    }
    const RE2 expression{expression_of(below), RE2::Quiet};
    if (!expression.ok()) {
        return fail(Errc::invalid_argument, "\"" + pattern + "\" is not a valid file name pattern");
    }
    const bool any_depth = below.contains("**");
    const auto depth = std::count(below.begin(), below.end(), '/');
    const fs::path start = top.empty() ? fs::path{"."} : top;
    fs::recursive_directory_iterator entry{start, fs::directory_options::skip_permission_denied,
                                           error};
    for (; !error && entry != fs::recursive_directory_iterator{}; entry.increment(error)) {
        if (!any_depth && entry.depth() >= depth) entry.disable_recursion_pending();
        const fs::path relative = entry->path().lexically_relative(start);
        std::error_code gone;
        if (!RE2::FullMatch(relative.generic_string(), expression) ||
            !fs::is_regular_file(entry->path(), gone)) {
            continue;
        }
        names.push_back((top / relative).lexically_relative(root).generic_string());
        if (names.size() > files_max) {
            return fail(
                Errc::invalid_argument,
                "\"" + pattern + "\" matches more than 10000 files; use a narrower pattern");
        }
    }
    std::sort(names.begin(), names.end());
    return names;
}

}  // namespace drover::agent
