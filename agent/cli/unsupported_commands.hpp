// Lists the Nomad commands that Drover does not support, each with the reason to print.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drover::agent::cli {

// Returns the error message if the arguments start with an unsupported command, otherwise nullopt.
[[nodiscard]] std::optional<std::string> refusal_of(const std::vector<std::string>& arguments);

}  // namespace drover::agent::cli
