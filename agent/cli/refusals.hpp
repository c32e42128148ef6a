// Commands of Nomad's that Drover does not offer. A script that calls one is told why it fails.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drover::agent::cli {

// The sentence for the command that the arguments begin with; none for any other command.
[[nodiscard]] std::optional<std::string> refusal_of(const std::vector<std::string>& arguments);

}  // namespace drover::agent::cli
