// A glob pattern in which `*` matches zero or more characters.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace drover::acl {

class Glob {
public:
    explicit Glob(std::string pattern);

    [[nodiscard]] bool matches(std::string_view name) const;

    [[nodiscard]] const std::string& pattern() const { return pattern_; }
    // The literal prefix before the first star, and the literal suffix after the last star. Both
    // are the whole pattern if it has no star.
    [[nodiscard]] std::string_view prefix() const {
        return std::string_view{pattern_}.substr(0, prefix_size_);
    }
    [[nodiscard]] std::string_view suffix() const {
        return std::string_view{pattern_}.substr(suffix_start_);
    }
    // The number of characters other than stars. Among the patterns that match a name, the pattern
    // with the highest count is the closest match.
    [[nodiscard]] std::size_t literal_count() const { return literal_count_; }

private:
    std::string pattern_;
    std::size_t prefix_size_;
    std::size_t suffix_start_;
    std::size_t literal_count_;
};

}  // namespace drover::acl
