// The layers of the source folders, and the check that no include points upward.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace drover::tidy {

// Maps each source file to the headers that it includes. Paths start at the repository's root.
using Includes = std::map<std::string, std::vector<std::string>>;

// Returns one line for each loose source file, file in an unknown folder and forbidden include.
[[nodiscard]] std::vector<std::string> layer_violations(const Includes& sources);

}  // namespace drover::tidy
