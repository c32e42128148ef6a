// Builds the hint for an unknown word in a scenario.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::sim {

// Returns `; did you mean "crash"?` with up to three names that are near by spelling or by meaning,
// or else `; known: crash, kill`. Only the word "help" gets a long list. Returns an empty string if
// `known` is empty.
[[nodiscard]] std::string suggest(std::string_view word, const std::vector<std::string>& known,
                                  std::string_view heading = "known");

}  // namespace drover::sim
