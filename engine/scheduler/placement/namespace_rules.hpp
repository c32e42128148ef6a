// Evaluates a namespace's rules for node pools, Vault clusters and Consul clusters.
#pragma once

#include <algorithm>
#include <string>

#include "engine/scheduler/feasible/text.hpp"
#include "engine/schema/namespace.pb.h"
#include "engine/state/rules/names.hpp"

namespace drover::scheduler {

// `Rules` is schema::NamespaceNodePools or schema::NamespaceClusters.
template <class Rules>
[[nodiscard]] std::string default_of(const Rules& rules) {
    return rules.default_().empty() ? std::string{state::default_name} : rules.default_();
}

template <class Rules>
[[nodiscard]] bool allows(const Rules& rules, const std::string& name) {
    const auto matches = [&](const std::string& pattern) { return glob_matches(pattern, name); };
    if (name == default_of(rules)) return true;
    if (rules.allows_only_default() || !rules.allowed().empty())
        return std::ranges::any_of(rules.allowed(), matches);
    return std::ranges::none_of(rules.denied(), matches);
}

// The pool "all" has the nodes of every other pool, so a pattern such as "a*" does not mean it.
[[nodiscard]] inline bool allows_pool(const schema::NamespaceNodePools& rules,
                                      const std::string& pool) {
    if (pool != state::all_nodes || pool == default_of(rules)) return allows(rules, pool);
    if (!rules.allows_only_default() && rules.allowed().empty()) return rules.denied().empty();
    return std::ranges::any_of(rules.allowed(), [&](const std::string& pattern) {
        return pattern == pool || pattern.find_first_not_of('*') == std::string::npos;
    });
}

}  // namespace drover::scheduler
