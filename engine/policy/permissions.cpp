#include "engine/policy/permissions.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "engine/policy/vocabulary.hpp"

namespace drover::acl {
namespace {

template <class Capability>
using Merged = std::map<std::string, Capabilities<Capability>>;

template <class Capability>
void merge(Merged<Capability>& into, const std::vector<Rule<Capability>>& rules) {
    for (const auto& [name, capabilities] : rules) into[name] |= capabilities;
}

template <class Capability>
RuleTable<Capabilities<Capability>> prepared(Merged<Capability> merged) {
    for (auto& [name, capabilities] : merged) capabilities = with_implied(capabilities);
    return RuleTable<Capabilities<Capability>>{std::move(merged)};
}

template <class Capability>
bool allowed(const Capabilities<Capability>* found, Capability capability) {
    return found != nullptr && found->allows(capability);
}

}  // namespace

Permissions::Permissions(std::span<const Policy> policies, std::optional<Workload> workload)
    : workload_{std::move(workload)} {
    Merged<NamespaceCapability> namespaces;
    std::map<std::string, Merged<VariableCapability>> variables;
    Merged<NodePoolCapability> node_pools;
    Merged<HostVolumeCapability> host_volumes;
    for (const Policy& policy : policies) {
        for (const NamespaceRule& rule : policy.namespaces) {
            namespaces[rule.name] |= rule.capabilities;
            if (!rule.variables.empty()) merge(variables[rule.name], rule.variables);
        }
        merge(node_pools, policy.node_pools);
        merge(host_volumes, policy.host_volumes);
        for (std::size_t i = 0; i < scope_count; ++i) {
            levels_[i] = std::max(levels_[i], policy.levels[i]);
        }
        operator_ |= policy.operator_capabilities;
    }
    for (const auto& [name, capabilities] : namespaces) {
        if (!capabilities.is_denied()) named_ |= capabilities;
    }
    namespaces_ = prepared(std::move(namespaces));
    namespaces_.visit([&](const auto& capabilities) {
        if (!capabilities.is_denied()) somewhere_ |= capabilities;
    });
    std::map<std::string, PathRules> by_namespace;
    for (auto& [name, paths] : variables) by_namespace.emplace(name, prepared(std::move(paths)));
    variables_ = RuleTable<PathRules>{std::move(by_namespace)};
    node_pools_ = prepared(std::move(node_pools));
    host_volumes_ = prepared(std::move(host_volumes));
}

Permissions Permissions::management() {
    Permissions all;
    all.management_ = true;
    return all;
}

bool Permissions::allows(std::string_view namespace_, NamespaceCapability capability) const {
    return management_ || allowed(namespaces_.find(namespace_), capability);
}

bool Permissions::allows_somewhere(NamespaceCapability capability) const {
    return management_ || somewhere_.allows(capability);
}

bool Permissions::allows_anything_in(std::string_view namespace_) const {
    if (management_) return true;
    const auto* found = namespaces_.find(namespace_);
    return found != nullptr && found->allows_anything();
}

bool Permissions::denies(std::string_view namespace_) const {
    const auto* found = namespaces_.find(namespace_);
    return found != nullptr && found->is_denied();
}

bool Permissions::allows_variable(std::string_view namespace_, std::string_view path,
                                  VariableCapability capability) const {
    return management_ || (of_variable(namespace_, path).allows(capability) && !denies(namespace_));
}

bool Permissions::allows_node_pool(std::string_view pool, NodePoolCapability capability) const {
    return management_ || allowed(node_pools_.find(pool), capability);
}

bool Permissions::allows_host_volume(std::string_view volume,
                                     HostVolumeCapability capability) const {
    return management_ || allowed(host_volumes_.find(volume), capability);
}

bool Permissions::allows_operator(OperatorCapability capability) const {
    return management_ || operator_.allows(capability);
}

bool Permissions::reaches(Scope scope, Level required) const {
    const Level level = levels_[static_cast<std::size_t>(scope)];
    return management_ || (level != Level::deny && level >= required);
}

// A rule that names exactly this variable wins, even over a workload's implicit read access.
// Otherwise namespace and path are ranked together, and the closest pair of patterns wins.
Capabilities<VariableCapability> Permissions::of_variable(std::string_view namespace_,
                                                          std::string_view path) const {
    using Rank = std::tuple<bool, std::size_t, std::string_view, std::string_view>;
    Rank closest{};
    Capabilities<VariableCapability> capabilities;
    variables_.visit_matches(namespace_, [&](const auto& space) {
        space.value.visit_matches(path, [&](const auto& rule) {
            const std::string_view of_space = space.name.pattern(), of_path = rule.name.pattern();
            const Rank rank{of_space == namespace_ && of_path == path,
                            space.name.literal_count() + rule.name.literal_count(), of_space,
                            of_path};
            if (rank < closest) return;
            closest = rank;
            capabilities = rule.value;
        });
    });
    const bool exact = std::get<0>(closest);
    if (!exact && workload_ && is_own_variable(*workload_, namespace_, path)) {
        return {VariableCapability::list, VariableCapability::read};
    }
    return capabilities;
}

}  // namespace drover::acl
