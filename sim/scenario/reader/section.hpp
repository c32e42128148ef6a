// One mapping of a YAML document, read key by key. Every key that is asked for counts as known;
// what is left over at the end is an error, as is a value of the wrong form. Errors carry file,
// line and column and are thrown inside the reader only: read_scenario turns them into a Result.
#pragma once

#include <yaml-cpp/yaml.h>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct ReadingError {
    Position position;
    std::string message;
};

Position position_of(const YAML::Node& node);

class Section {
public:
    // `path` names the section in errors: "world.net".
    Section(YAML::Node node, std::string path);

    [[nodiscard]] bool has(std::string_view key);
    [[nodiscard]] YAML::Node child(std::string_view key);  // undefined where absent
    [[nodiscard]] std::optional<std::string> text(std::string_view key);
    [[nodiscard]] std::string required_text(std::string_view key);
    [[nodiscard]] std::optional<bool> boolean(std::string_view key);
    // One of these words.
    [[nodiscard]] std::optional<std::string> choice(std::string_view key,
                                                    const std::vector<std::string>& words);
    [[nodiscard]] Position position() const { return position_of(node_); }
    [[nodiscard]] const std::string& path() const { return path_; }
    [[noreturn]] void refuse(std::string_view key, const std::string& message);

    // The value through one of the scalar parsers; its error gets the position.
    template <class T>
    std::optional<T> parsed(std::string_view key, Result<T> (*parse)(std::string_view)) {
        const auto written = text(key);
        if (!written) return std::nullopt;
        auto value = parse(*written);
        if (!value) refuse(key, value.error().message);
        return *value;
    }
    // A whole number between the bounds.
    std::optional<std::uint64_t> number(std::string_view key, std::uint64_t low,
                                        std::uint64_t high);
    // The list under a key (a single value stands for a list of one), each item in turn.
    void each(std::string_view key, const std::function<void(const YAML::Node&)>& visit);
    // Reads a mapping whose keys the user chooses.
    [[nodiscard]] std::map<std::string, std::string> pairs(std::string_view key);
    // From now on other keys than these, which are those of `whose`, count as unknown: whoever asks
    // for one does not get it.
    void allow_only(std::set<std::string, std::less<>> keys, std::string whose) {
        allowed_ = std::move(keys);
        whose_ = std::move(whose);
    }
    // Every key of the section that nobody asked for is an error.
    void finish();

private:
    [[nodiscard]] bool allows(std::string_view key) const {
        return !allowed_ || allowed_->contains(key);
    }

    YAML::Node node_;
    std::string path_;
    std::set<std::string, std::less<>> known_;
    std::optional<std::set<std::string, std::less<>>> allowed_;
    std::string whose_;
};

// Calls read(section) on the mapping under the key, where there is one.
template <class Read>
void inside(Section& parent, std::string_view key, Read read) {
    if (!parent.has(key)) return;
    Section section{parent.child(key), parent.path() + "." + std::string{key}};
    read(section);
    section.finish();
}

// A duration that engines add to others: bounded, so that no sum of times overflows.
std::optional<Duration> timer(Section& section, std::string_view key, Duration most);

std::string scalar_text(const YAML::Node& node, const std::string& what);

}  // namespace drover::sim
