// Reads and changes the attributes of a node.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace drover::schema {

class Node;

inline constexpr const char* release_attribute = "drover.version";

// Returns an empty text if the node lacks the attribute.
[[nodiscard]] std::string_view attribute_of(const Node& node, std::string_view key);
// Whether the node's agent names a release before 0.`minor`.0.
[[nodiscard]] bool predates(const Node& node, int minor);
// Adds or replaces these attributes and keeps the others. The result is sorted by key.
void set_attributes(Node& node, const std::map<std::string, std::string>& attributes);

// Says how nodes get the attributes platform.CLOUD.*.
[[nodiscard]] std::string platform_remedy(const std::string& cloud);

}  // namespace drover::schema
