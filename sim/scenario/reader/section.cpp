#include "sim/scenario/reader/section.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t scalar_size_max = 8192;

}  // namespace

Position position_of(const YAML::Node& node) {
    const YAML::Mark mark = node.Mark();
    return {mark.line + 1, mark.column + 1};
}

std::string scalar_text(const YAML::Node& node, const std::string& what) {
    if (!node.IsScalar()) throw ReadingError{position_of(node), what + " must be a single value"};
    if (node.Scalar().size() > scalar_size_max) {
        throw ReadingError{position_of(node), what + " is longer than " +
                                                  std::to_string(scalar_size_max) + " characters"};
    }
    return node.Scalar();
}

std::optional<Duration> timer(Section& section, std::string_view key, Duration most) {
    const auto value = section.parsed(key, parse_duration);
    if (value && *value > most) {
        const auto minutes = std::chrono::duration_cast<std::chrono::minutes>(most);
        section.refuse(key, "at most " + std::to_string(minutes.count()) + "m");
    }
    return value;
}

Section::Section(YAML::Node node, std::string path)
    : node_{std::move(node)}, path_{std::move(path)} {
    if (!node_.IsMap()) {
        throw ReadingError{position_of(node_), path_ + " must be a mapping of keys to values"};
    }
    std::set<std::string> seen;
    for (const auto& pair : node_) {
        const std::string key = scalar_text(pair.first, "a key of " + path_);
        if (!seen.insert(key).second) {
            throw ReadingError{position_of(pair.first),
                               path_ + ": key \"" + key + "\" stands twice"};
        }
    }
}

bool Section::has(std::string_view key) {
    if (!allows(key)) return false;
    known_.insert(std::string{key});
    const YAML::Node& fixed = node_;
    return static_cast<bool>(fixed[std::string{key}]);
}

YAML::Node Section::child(std::string_view key) {
    known_.insert(std::string{key});
    const YAML::Node& fixed = node_;
    return fixed[std::string{key}];
}

std::optional<std::string> Section::text(std::string_view key) {
    if (!has(key)) return std::nullopt;
    return scalar_text(child(key), path_ + "." + std::string{key});
}

std::string Section::required_text(std::string_view key) {
    auto written = text(key);
    if (!written || written->empty()) {
        throw ReadingError{position(), path_ + " needs the key \"" + std::string{key} + "\""};
    }
    return *written;
}

std::optional<bool> Section::boolean(std::string_view key) {
    const auto written = text(key);
    if (!written) return std::nullopt;
    if (*written == "true") return true;
    if (*written == "false") return false;
    refuse(key, "\"" + *written + "\" is neither true nor false");
}

std::optional<std::string> Section::choice(std::string_view key,
                                           const std::vector<std::string>& words) {
    auto written = text(key);
    if (written && std::find(words.begin(), words.end(), *written) == words.end())
        refuse(key, "unknown \"" + *written + "\"" + suggest(*written, words));
    return written;
}

void Section::refuse(std::string_view key, const std::string& message) {
    const YAML::Node node = child(key);
    throw ReadingError{node ? position_of(node) : position(),
                       path_ + "." + std::string{key} + ": " + message};
}

std::optional<std::uint64_t> Section::number(std::string_view key, std::uint64_t low,
                                             std::uint64_t high) {
    const auto value = parsed(key, parse_count);
    if (value && (*value < low || *value > high)) {
        refuse(key, std::to_string(*value) + " is not between " + std::to_string(low) + " and " +
                        std::to_string(high));
    }
    return value;
}

void Section::each(std::string_view key, const std::function<void(const YAML::Node&)>& visit) {
    if (!has(key)) return;
    const YAML::Node list = child(key);
    if (!list.IsSequence()) {
        visit(list);
        return;
    }
    for (const auto& item : list) visit(item);
}

std::map<std::string, std::string> Section::pairs(std::string_view key) {
    std::map<std::string, std::string> all;
    if (!has(key)) return all;
    if (!child(key).IsMap()) refuse(key, "write names with values, such as {zone: east}");
    for (const auto& pair : child(key)) {
        const std::string name = scalar_text(pair.first, "a name");
        const std::string value = scalar_text(pair.second, drover::quoted(name));
        if (!is_utf8(name) || !is_utf8(value)) refuse(key, drover::quoted(name) + " is not UTF-8");
        if (!all.emplace(name, value).second) refuse(key, drover::quoted(name) + " appears twice");
    }
    return all;
}

void Section::finish() {
    for (const auto& pair : node_) {
        const std::string key = pair.first.Scalar();
        if (known_.contains(key)) continue;
        const std::string what = whose_.empty() ? "unknown key" : whose_ + " takes no key";
        throw ReadingError{position_of(pair.first),
                           path_ + ": " + what + " \"" + key.substr(0, 60) + "\"" +
                               suggest(key, {known_.begin(), known_.end()}, "known here")};
    }
}

}  // namespace drover::sim
