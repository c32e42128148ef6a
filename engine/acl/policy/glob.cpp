#include "engine/acl/policy/glob.hpp"

#include <algorithm>
#include <utility>

namespace drover::acl {

Glob::Glob(std::string pattern)
    : pattern_{std::move(pattern)},
      beginning_size_{std::min(pattern_.find('*'), pattern_.size())},
      ending_start_{pattern_.rfind('*') + 1},  // 0 without a star
      literal_count_{pattern_.size() -
                     static_cast<std::size_t>(std::ranges::count(pattern_, '*'))} {}

bool Glob::matches(std::string_view name) const {
    if (ending_start_ == 0) return name == pattern_;
    if (name.size() < literal_count_ || !name.starts_with(beginning()) ||
        !name.ends_with(ending())) {
        return false;
    }
    // Each literal between two stars is matched at its leftmost position, which leaves the most
    // characters for the remaining literals.
    std::string_view room =
        name.substr(beginning_size_, name.size() - beginning_size_ - ending().size());
    for (std::size_t star = beginning_size_; star != ending_start_ - 1;) {
        const std::size_t next = pattern_.find('*', star + 1);
        const auto wanted = std::string_view{pattern_}.substr(star + 1, next - star - 1);
        const std::size_t found = room.find(wanted);
        if (found == std::string_view::npos) return false;
        room.remove_prefix(found + wanted.size());
        star = next;
    }
    return true;
}

}  // namespace drover::acl
