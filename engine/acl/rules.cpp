// The questions that rules are made of. See rules.hpp.
#include "engine/acl/rules.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "engine/acl/policy/vocabulary.hpp"
#include "engine/base/quoted.hpp"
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

Lack scope_text(Scope scope, const char* level) {
    return std::string{scope_words.at(static_cast<std::size_t>(scope))} + " { policy = \"" + level +
           "\" }";
}

// `namespace_` is none where the object does not exist.
Lack of_object(const Caller& caller, std::optional<std::string_view> namespace_,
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

std::string_view Case::own_namespace() const {
    return request.namespace_().empty() ? std::string_view{"default"} : request.namespace_();
}

// Rules are not asked about a caller who may do everything.
Lack Case::management() { return "a management token"; }

Lack Case::known_caller() const {
    const bool is_stranger = caller.kind == Caller::Kind::anonymous && caller.policies.empty();
    return is_stranger ? "a token" : "";
}

Lack Case::in(std::string_view namespace_, NamespaceCapability capability) const {
    if (caller.permissions->allows(namespace_, capability)) return {};
    return capability_text(capability) + " in namespace " + quoted(namespace_);
}

Lack Case::here(NamespaceCapability capability) const { return in(own_namespace(), capability); }

Lack Case::for_list(NamespaceCapability capability) const {
    if (own_namespace() != "*") return here(capability);
    if (caller.permissions->allows_somewhere(capability)) return {};
    return capability_text(capability) + " in some namespace";
}

Lack Case::of_allocation(const std::string& id, NamespaceCapability capability) const {
    const state::AllocationPtr row = view.allocation(state::to_uuid(id));
    return of_object(caller, row ? std::optional{row->body.namespace_()} : std::nullopt,
                     capability);
}

Lack Case::of_evaluation(const std::string& id, NamespaceCapability capability) const {
    return of_object(caller, namespace_of_row(view.evaluation(state::to_uuid(id))), capability);
}

Lack Case::of_deployment(const std::string& id, NamespaceCapability capability) const {
    return of_object(caller, namespace_of_row(view.deployment(state::to_uuid(id))), capability);
}

Lack Case::of_scaling_policy(const std::string& id) const {
    const auto row = view.scaling_policy(state::to_uuid(id));
    return of_object(caller, row ? std::optional{state::namespace_of_target(*row)} : std::nullopt,
                     NamespaceCapability::read_scaling_policy);
}

Lack Case::of_variable(std::string_view namespace_, std::string_view path,
                       VariableCapability capability) const {
    if (caller.permissions->allows_variable(namespace_, path, capability)) return {};
    return capability_text(capability) + " for variable " + quoted(path) + " in namespace " +
           quoted(namespace_);
}

Lack Case::of_pool(std::string_view pool, NodePoolCapability capability) const {
    if (caller.permissions->allows_node_pool(pool, capability)) return {};
    return capability_text(capability) + " for node pool " + quoted(pool);
}

Lack Case::as_operator(OperatorCapability capability) const {
    if (caller.permissions->allows_operator(capability)) return {};
    return capability_text(capability) + " of operators";
}

Lack Case::reading(Scope scope) const {
    return caller.permissions->may_read(scope) ? Lack{} : scope_text(scope, "read");
}

Lack Case::writing(Scope scope) const {
    return caller.permissions->may_write(scope) ? Lack{} : scope_text(scope, "write");
}

bool Case::precedes_tokens() const {
    return view.feature_level() != 0 && view.feature_level() < state::access_level;
}

Lack first_lack(const Case& asked) {
    if (asked.caller.kind == Caller::Kind::server) return {};
    return asked.caller.kind == Caller::Kind::node ? lack_of_node(asked) : lack_as_declared(asked);
}

}  // namespace drover::acl
