// What merged rules grant. See "Policies" and "Rule precedence" in docs/guides/access-control.md.
#pragma once

#include <string_view>

#include "sim/model/access/policy.hpp"

namespace drover::sim::model::access {

// Returns the words of the one rule that applies to the object, or "" if no rule matches.
[[nodiscard]] std::string_view rule_for(const Rules& rules, const RuleName& object);

[[nodiscard]] bool denies(std::string_view rule);

// The capability may also be a word such as `policy=read`.
[[nodiscard]] bool grants(std::string_view block, std::string_view rule,
                          std::string_view capability);

}  // namespace drover::sim::model::access
