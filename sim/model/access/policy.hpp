// Reads ACL policies in the plain HCL that simulated clients write: no comments and no escapes.
#pragma once

#include <compare>
#include <map>
#include <string>
#include <string_view>

namespace drover::sim::model::access {

// The block of a `path` rule is "variables", and its label is that of the namespace around it.
struct RuleName {
    std::string block, label, path;
    friend auto operator<=>(const RuleName&, const RuleName&) = default;
};

// Each rule is a list of words with blanks between them: its capabilities, and `policy=VALUE`.
using Rules = std::map<RuleName, std::string>;

// Adds the rules of one policy. Rules with the same name are merged.
void add_rules(std::string_view policy, Rules& rules);

}  // namespace drover::sim::model::access
