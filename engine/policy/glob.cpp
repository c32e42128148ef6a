#include "engine/policy/glob.hpp"

#include <algorithm>
#include <utility>

namespace drover::acl {

Glob::Glob(std::string pattern)
    : pattern_{std::move(pattern)},
      prefix_size_{std::min(pattern_.find('*'), pattern_.size())},
      suffix_start_{pattern_.rfind('*') + 1},  // 0 without a star
      literal_count_{pattern_.size() -
                     static_cast<std::size_t>(std::ranges::count(pattern_, '*'))} {}

bool Glob::matches(std::string_view name) const {
    if (suffix_start_ == 0) return name == pattern_;
    if (name.size() < literal_count_ || !name.starts_with(prefix()) || !name.ends_with(suffix())) {
        return false;
    }
    // Each literal between two stars is matched at its leftmost position, which leaves the most
    // characters for the remaining literals.
    std::string_view remaining =
        name.substr(prefix_size_, name.size() - prefix_size_ - suffix().size());
    for (std::size_t star = prefix_size_; star != suffix_start_ - 1;) {
        const std::size_t next = pattern_.find('*', star + 1);
        const auto literal = std::string_view{pattern_}.substr(star + 1, next - star - 1);
        const std::size_t found = remaining.find(literal);
        if (found == std::string_view::npos) return false;
        remaining.remove_prefix(found + literal.size());
        star = next;
    }
    return true;
}

}  // namespace drover::acl
