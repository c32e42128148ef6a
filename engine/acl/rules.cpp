// Implements the permission checks that rules are built from. See rules.hpp.
#include "engine/acl/rules.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "engine/base/quoted.hpp"
#include "engine/policy/vocabulary.hpp"
#include "engine/state/features.hpp"
#include "engine/state/query/acl_filter.hpp"

namespace drover::acl {
namespace {

template <class Capability>
std::string capability_text(Capability capability) {
    const auto words = vocabulary<Capability>().capabilities;
    const auto word = std::ranges::find(words, capability, &Word<Capability>::meaning);
    return "the capability " + quoted(word->text);
}

Missing scope_text(Scope scope, const char* level) {
    return std::string{name_of_scope(scope)} + " { policy = \"" + level + "\" }";
}

// `namespace_` is empty if the object does not exist.
Missing of_object(const Caller& caller, std::optional<std::string_view> namespace_,
                  NamespaceCapability capability) {
    const Permissions& may = *caller.permissions;
    if (namespace_ ? may.allows(*namespace_, capability) : may.allows_somewhere(capability))
        return {};
    return capability_text(capability) + " in the namespace of the object";
}

template <class Row>
std::optional<std::string_view> namespace_of_row(const std::shared_ptr<const Row>& row) {
    if (!row) return std::nullopt;
    return row->namespace_();
}

}  // namespace

std::string_view Access::own_namespace() const {
    return request.namespace_().empty() ? std::string_view{"default"} : request.namespace_();
}

// A caller with a management token never reaches the rules, so this always denies.
Missing Access::management() { return "a management token"; }

Missing Access::known_caller() const {
    const bool is_unknown = caller.kind == Caller::Kind::anonymous && caller.policies.empty();
    return is_unknown ? "a token" : "";
}

Missing Access::in(std::string_view namespace_, NamespaceCapability capability) const {
    if (caller.permissions->allows(namespace_, capability)) return {};
    return capability_text(capability) + " in namespace " + quoted(namespace_);
}

Missing Access::here(NamespaceCapability capability) const {
    return in(own_namespace(), capability);
}

Missing Access::for_list(NamespaceCapability capability) const {
    if (own_namespace() != "*") return here(capability);
    if (caller.permissions->allows_somewhere(capability)) return {};
    return capability_text(capability) + " in some namespace";
}

Missing Access::of_allocation(const std::string& id, NamespaceCapability capability) const {
    const state::AllocationPtr row = view.allocation(state::to_uuid(id));
    return of_object(caller, row ? std::optional{row->body.namespace_()} : std::nullopt,
                     capability);
}

Missing Access::of_evaluation(const std::string& id, NamespaceCapability capability) const {
    return of_object(caller, namespace_of_row(view.evaluation(state::to_uuid(id))), capability);
}

Missing Access::of_deployment(const std::string& id, NamespaceCapability capability) const {
    return of_object(caller, namespace_of_row(view.deployment(state::to_uuid(id))), capability);
}

Missing Access::of_scaling_policy(const std::string& id) const {
    const auto row = view.scaling_policy(state::to_uuid(id));
    return of_object(caller, row ? std::optional{state::namespace_of_target(*row)} : std::nullopt,
                     NamespaceCapability::read_scaling_policy);
}

Missing Access::of_variable(std::string_view namespace_, std::string_view path,
                            VariableCapability capability) const {
    if (caller.permissions->allows_variable(namespace_, path, capability)) return {};
    return capability_text(capability) + " for variable " + quoted(path) + " in namespace " +
           quoted(namespace_);
}

Missing Access::of_pool(std::string_view pool, NodePoolCapability capability) const {
    if (caller.permissions->allows_node_pool(pool, capability)) return {};
    return capability_text(capability) + " for node pool " + quoted(pool);
}

Missing Access::as_operator(OperatorCapability capability) const {
    if (caller.permissions->allows_operator(capability)) return {};
    return capability_text(capability) + " of operators";
}

Missing Access::reading(Scope scope) const {
    return caller.permissions->may_read(scope) ? Missing{} : scope_text(scope, "read");
}

Missing Access::writing(Scope scope) const {
    return caller.permissions->may_write(scope) ? Missing{} : scope_text(scope, "write");
}

bool Access::precedes_tokens() const {
    return view.feature_level() != 0 && view.feature_level() < state::access_level;
}

Missing first_missing(const Access& access) {
    if (access.caller.kind == Caller::Kind::server) return {};
    return access.caller.kind == Caller::Kind::node ? missing_of_node(access)
                                                    : missing_as_declared(access);
}

}  // namespace drover::acl
