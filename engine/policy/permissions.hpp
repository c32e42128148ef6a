// The effective permissions of a token or workload: its policies, merged once for fast checks.
//
// Exactly one rule decides for a name: the exact match, or else the closest glob (the one whose
// stars match the fewest characters). Other matching rules are ignored, and access is denied if no
// rule matches. Rules with the same name in several policies are united, unless one of them says
// `deny`. See nomad-semantics 6.2.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "engine/policy/capabilities.hpp"
#include "engine/policy/policy.hpp"
#include "engine/policy/rule_table.hpp"
#include "engine/policy/workload.hpp"

namespace drover::acl {

class Permissions {
public:
    // Without policies and without a workload, nothing is allowed. A request without a token gets
    // the policy named `anonymous`.
    explicit Permissions(std::span<const Policy> policies, std::optional<Workload> workload = {});

    // Returns permissions that allow everything.
    [[nodiscard]] static Permissions management();
    [[nodiscard]] bool is_management() const { return management_; }

    [[nodiscard]] bool allows(std::string_view namespace_, NamespaceCapability capability) const;
    // Whether any namespace grants the capability. This authorizes a list request for namespace
    // `*`; each listed item must then be checked with allows().
    [[nodiscard]] bool allows_somewhere(NamespaceCapability capability) const;
    // The same, but a capability that is only implied by another one does not count.
    [[nodiscard]] bool names_somewhere(NamespaceCapability capability) const {
        return management_ || named_.allows(capability);
    }
    // Whether the caller may see the namespace itself.
    [[nodiscard]] bool allows_anything_in(std::string_view namespace_) const;
    // Whether the rule that applies to the namespace is `deny`. A denial also covers the
    // namespace's variables and a workload's implicit permissions in it.
    [[nodiscard]] bool denies(std::string_view namespace_) const;

    [[nodiscard]] bool allows_variable(std::string_view namespace_, std::string_view path,
                                       VariableCapability capability) const;
    [[nodiscard]] bool allows_node_pool(std::string_view pool, NodePoolCapability capability) const;
    [[nodiscard]] bool allows_host_volume(std::string_view volume,
                                          HostVolumeCapability capability) const;
    [[nodiscard]] bool allows_operator(OperatorCapability capability) const;

    [[nodiscard]] bool may_list(Scope scope) const { return reaches(scope, Level::list); }
    [[nodiscard]] bool may_read(Scope scope) const { return reaches(scope, Level::read); }
    [[nodiscard]] bool may_write(Scope scope) const { return reaches(scope, Level::write); }

private:
    using PathRules = RuleTable<Capabilities<VariableCapability>>;

    Permissions() = default;
    [[nodiscard]] bool reaches(Scope scope, Level required) const;
    [[nodiscard]] Capabilities<VariableCapability> of_variable(std::string_view namespace_,
                                                               std::string_view path) const;

    bool management_ = false;
    std::optional<Workload> workload_{};
    RuleTable<Capabilities<NamespaceCapability>> namespaces_{};
    Capabilities<NamespaceCapability> somewhere_{}, named_{};
    RuleTable<PathRules> variables_{};  // by namespace, then by path
    RuleTable<Capabilities<NodePoolCapability>> node_pools_{};
    RuleTable<Capabilities<HostVolumeCapability>> host_volumes_{};
    std::array<Level, scope_count> levels_{};
    Capabilities<OperatorCapability> operator_{};
};

}  // namespace drover::acl
