// Builds the hint for an unknown word in a scenario: the closest known word, or the list of all
// known words.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::sim {

// Returns `; did you mean "crash"?` or `; known: crash, kill`. Returns an empty string if `known`
// is empty.
[[nodiscard]] std::string suggest(std::string_view word, const std::vector<std::string>& known,
                                  std::string_view heading = "known");

}  // namespace drover::sim
