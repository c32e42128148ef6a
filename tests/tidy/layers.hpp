// The layers of the source folders, and the check that no include points upward.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace drover::tidy {

// `A > B` means that A may include B. Folders of one layer may not include each other. "." stands
// for the files directly in the parent. docs/internals/architecture.md shows the outer layers.
[[nodiscard]] const std::map<std::string, std::string>& layers_by_parent();

// Maps each source file to the headers that it includes. Paths start at the repository's root.
using Includes = std::map<std::string, std::vector<std::string>>;

// Returns one line for each loose source file, file in an unknown folder and forbidden include.
[[nodiscard]] std::vector<std::string> layer_violations(const Includes& sources);

}  // namespace drover::tidy
