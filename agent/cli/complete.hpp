// The hidden command `complete`, which shell completion calls to fetch IDs from the agent.
#pragma once

#include <string>
#include <vector>

namespace drover::agent::cli {

// Prints the IDs that start with `words[0]` and can follow the command line in the other words.
// Errors are not printed, because the shell runs this command while the user is typing.
int complete_ids(const std::vector<std::string>& words);

}  // namespace drover::agent::cli
