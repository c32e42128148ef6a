// Changes the attributes of a node.
#pragma once

#include <map>
#include <string>

namespace drover::schema {

class Node;

// Adds or replaces these attributes and keeps the others. The result is sorted by key.
void set_attributes(Node& node, const std::map<std::string, std::string>& attributes);

}  // namespace drover::schema
