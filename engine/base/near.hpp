// Finds "did you mean" suggestions for a misspelt name.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover {

// Counts the insertions, deletions, substitutions and adjacent swaps that turn `left` into `right`.
[[nodiscard]] std::size_t edit_distance(std::string_view left, std::string_view right);

// Returns the nearest candidate that needs at most two edits, and fewer than half the word's
// length.
[[nodiscard]] std::optional<std::string> closest(std::string_view word,
                                                 const std::vector<std::string>& candidates);

// Returns all near matches that tie for the smallest distance. Without a near match, returns the
// candidates that start with `word`.
[[nodiscard]] std::vector<std::string> near_names(std::string_view word,
                                                  const std::vector<std::string>& candidates);

}  // namespace drover
