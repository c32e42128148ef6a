// Hints for new users: the first commands to try, and the features that this machine lacks.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace drover::schema {
class Node;
}

namespace drover::agent::cli {

// A command line and its description.
using Step = std::pair<std::string_view, std::string_view>;
[[nodiscard]] const std::vector<Step>& first_steps();

// Returns one sentence for each feature that does not work on this node.
[[nodiscard]] std::vector<std::string> missing_here(const schema::Node& node, bool is_root);

// Returns the welcome text that `drover agent -dev` prints after startup.
[[nodiscard]] std::string dev_welcome(const std::string& http_address,
                                      const std::vector<std::string>& missing);

}  // namespace drover::agent::cli
