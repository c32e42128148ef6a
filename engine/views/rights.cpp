// Lists what the caller may do, by asking the same Permissions that authorise its requests.
#include "engine/policy/vocabulary.hpp"
#include "engine/schema/json.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/views/kinds.hpp"

namespace drover::views {
namespace {

template <class Capability>
void add_allowed(google::protobuf::RepeatedPtrField<std::string>& out, auto is_allowed) {
    for (const auto& word : acl::vocabulary<Capability>().capabilities) {
        if (is_allowed(word.meaning)) out.Add(std::string{word.text});
    }
}

void add_capabilities(const Context& context, const acl::Permissions& may, schema::Rights& out) {
    for (schema::NamespaceRights& one : *out.mutable_namespaces())
        add_allowed<acl::NamespaceCapability>(*one.mutable_capabilities(), [&](auto capability) {
            return may.allows(one.name(), capability);
        });
    const auto add_scope = [&](acl::Scope scope) {
        const std::string name{acl::name_of_scope(scope)};
        if (may.may_read(scope)) out.add_scopes(name + ":read");
        if (may.may_write(scope)) out.add_scopes(name + ":write");
    };
    // The released answer ends with the operator's rights, and omits those for plugins.
    for (const auto& word : acl::scope_words) {
        if (word.meaning != acl::Scope::operator_ && word.meaning != acl::Scope::plugin)
            add_scope(word.meaning);
    }
    add_scope(acl::Scope::operator_);
    const std::string& id = context.query.id();
    if (id.empty()) return;
    add_allowed<acl::VariableCapability>(*out.mutable_variable(), [&](auto capability) {
        return may.allows_variable(context.namespace_, id, capability);
    });
    add_allowed<acl::NodePoolCapability>(*out.mutable_node_pool(), [&](auto capability) {
        return may.allows_node_pool(id, capability);
    });
}

void add_identity(const state::StateView& view, const acl::Caller& caller, schema::Rights& out) {
    out.set_acl_enabled(true);
    out.set_name(caller.name);
    if (const auto token = view.find<state::AclTokens>(caller.id)) {
        if (!token->name().empty()) out.set_name(token->name());
        out.set_expires_at(token->expiration_time());
    }
    for (const std::string& name : caller.policies) {
        out.add_policies(name);
        if (const auto policy = view.find<state::AclPolicies>(name))
            out.set_policy_index(std::max(out.policy_index(), policy->modify_index()));
    }
}

}  // namespace

Result<Json> rights(Context& context) {
    schema::Rights out;
    out.set_management(!context.acl.is_limited());
    for (const auto& one : state::all_namespaces(context.view.tables())) {
        if (context.selects(one->name()) && context.acl.sees(*one))
            out.add_namespaces()->set_name(one->name());
    }
    if (context.caller != nullptr && context.caller->kind != acl::Caller::Kind::unchecked) {
        add_identity(context.view, *context.caller, out);
        if (!out.management()) add_capabilities(context, *context.caller->permissions, out);
    }
    return schema::to_json_value(out);
}

}  // namespace drover::views
