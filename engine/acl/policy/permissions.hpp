// What somebody may do: the policies of a token or a workload, merged once and asked often.
//
// One rule decides about a name: that of exactly this name, else that of the closest pattern, which
// is the one that leaves the fewest characters to its stars. Less close ones do not count, and no
// rule means no. Rules of the same name from several policies allow together what each allows, and
// nothing if one denies. nomad-semantics 6.2.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "engine/acl/policy/capabilities.hpp"
#include "engine/acl/policy/policy.hpp"
#include "engine/acl/policy/rule_table.hpp"
#include "engine/acl/policy/workload.hpp"

namespace drover::acl {

class Permissions {
public:
    // Who has neither a policy nor is a workload may do nothing. A request without a token has the
    // policy that is called `anonymous`.
    explicit Permissions(std::span<const Policy> policies, std::optional<Workload> workload = {});

    // May do everything.
    [[nodiscard]] static Permissions management();
    [[nodiscard]] bool is_management() const { return management_; }

    [[nodiscard]] bool allows(std::string_view namespace_, NamespaceCapability capability) const;
    // In some namespace: who lists all of them at once, the namespace `*`, is let in by this. Each
    // thing on the list is then asked about with allows().
    [[nodiscard]] bool allows_somewhere(NamespaceCapability capability) const;
    // Whether the namespace itself may be seen.
    [[nodiscard]] bool allows_anything_in(std::string_view namespace_) const;
    // Whether the rule that decides for the namespace says `deny`. That also takes away its
    // variables, and what a workload may do there without a policy.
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
    [[nodiscard]] bool reaches(Scope scope, Level wanted) const;
    [[nodiscard]] Capabilities<VariableCapability> of_variable(std::string_view namespace_,
                                                               std::string_view path) const;

    bool management_ = false;
    std::optional<Workload> workload_{};
    RuleTable<Capabilities<NamespaceCapability>> namespaces_{};
    Capabilities<NamespaceCapability> somewhere_{};
    RuleTable<PathRules> variables_{};  // by namespace, then by path
    RuleTable<Capabilities<NodePoolCapability>> node_pools_{};
    RuleTable<Capabilities<HostVolumeCapability>> host_volumes_{};
    std::array<Level, scope_count> levels_{};
    Capabilities<OperatorCapability> operator_{};
};

}  // namespace drover::acl
