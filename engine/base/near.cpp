#include "engine/base/near.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace drover {
namespace {

constexpr std::size_t word_size_max = 64;  // keeps the work small for absurdly long words

// A candidate is a near match if its edit distance is below this bound.
std::size_t bound(std::string_view word) { return std::min<std::size_t>(3, (word.size() + 1) / 2); }

}  // namespace

std::size_t edit_distance(std::string_view left, std::string_view right) {
    std::vector<std::size_t> before, above(right.size() + 1), row(right.size() + 1);
    for (std::size_t j = 0; j <= right.size(); ++j) row[j] = j;
    for (std::size_t i = 1; i <= left.size(); ++i) {
        before = std::exchange(above, row);
        row[0] = i;
        for (std::size_t j = 1; j <= right.size(); ++j) {
            const std::size_t replaced = above[j - 1] + (left[i - 1] == right[j - 1] ? 0U : 1U);
            row[j] = std::min({above[j] + 1, row[j - 1] + 1, replaced});
            const bool swapped =
                i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1];
            if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
        }
    }
    return row[right.size()];
}

std::optional<std::string> closest(std::string_view word,
                                   const std::vector<std::string>& candidates) {
    std::vector<std::string> near = near_names(word, candidates);
    if (near.empty() || edit_distance(word, near.front()) >= bound(word)) return std::nullopt;
    return std::move(near.front());
}

std::vector<std::string> near_names(std::string_view word,
                                    const std::vector<std::string>& candidates) {
    std::vector<std::string> near;
    if (word.size() > word_size_max) return near;
    std::size_t nearest = bound(word);
    for (const std::string& candidate : candidates) {
        if (candidate.size() > word_size_max) continue;
        const std::size_t distance = edit_distance(word, candidate);
        if (distance >= bound(word) || distance > nearest) continue;
        if (distance < nearest) near.clear();
        nearest = distance;
        near.push_back(candidate);
    }
    if (!near.empty() || word.size() < 2) return near;
    std::ranges::copy_if(candidates, std::back_inserter(near),
                         [&](const std::string& candidate) { return candidate.starts_with(word); });
    return near;
}

}  // namespace drover
