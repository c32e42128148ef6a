#include "engine/state/query/shown_acl.hpp"

namespace drover::state {

AclRoles::Pointer role_by_name(const StateView& view, std::string_view name) {
    for (const AclRoles::Pointer& role : view.tables().of<AclRoles>().all()) {
        if (role->name() == name) return role;
    }
    return nullptr;
}

schema::AclToken shown(const StateView& view, const schema::AclToken& token) {
    schema::AclToken out = token;
    out.clear_roles();
    for (const schema::AclRoleLink& link : token.roles()) {
        const auto role = view.find<AclRoles>(to_uuid(link.id()));
        if (!role) continue;
        schema::AclRoleLink& current = *out.add_roles();
        current.set_id(role->id());
        current.set_name(role->name());
    }
    return out;
}

schema::AclRole shown(const StateView& view, const schema::AclRole& role) {
    schema::AclRole out = role;
    out.clear_policies();
    for (const schema::AclPolicyLink& link : role.policies()) {
        if (view.find<AclPolicies>(link.name())) *out.add_policies() = link;
    }
    return out;
}

schema::AclAuthMethod redacted(const schema::AclAuthMethod& method) {
    schema::AclAuthMethod out = method;
    if (!method.has_config()) return out;
    const schema::AclAuthMethodConfig& config = method.config();
    out.mutable_config()->clear_sealed_client_secret();
    out.mutable_config()->clear_sealed_pem_key();
    if (!config.oidc_client_secret().empty() || config.has_sealed_client_secret())
        out.mutable_config()->set_oidc_client_secret(std::string{redacted_text});
    if (!config.oidc_client_assertion().private_key().pem_key().empty() ||
        config.has_sealed_pem_key()) {
        out.mutable_config()->mutable_oidc_client_assertion()->mutable_private_key()->set_pem_key(
            std::string{redacted_text});
    }
    return out;
}

}  // namespace drover::state
