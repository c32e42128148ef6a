// When a write of an ACL object is refused. See refusals.hpp.
#include "sim/model/access/refusals.hpp"

namespace drover::sim::model::access {
namespace {

using namespace std::chrono_literals;

bool is_valid_lifetime(Duration lifetime) { return lifetime >= 1min && lifetime <= 24h; }

Refusals of_role(const Store& store, const schema::AclRole& role) {
    const std::string id = uuid_text(role.id());
    if (!id.empty() && store.lacks("acl_roles", id)) return {"the role does not exist"};
    for (const Row& other : store.rows("acl_roles")) {
        if (other.id != id && other.as<schema::AclRole>().name() == role.name())
            return {"the name is taken"};
    }
    for (const auto& policy : role.policies()) {
        if (store.lacks("acl_policies", policy.name())) return {"a policy does not exist"};
    }
    return naming_refusals(role, "-");
}

Refusals of_token(const Store& store, const schema::AclToken& token) {
    if ((token.type() == "management") != (token.policies().empty() && token.roles().empty()))
        return {"the policies and roles do not fit the type"};
    const Duration ttl{token.expiration_ttl()};
    if (ttl != 0s && !is_valid_lifetime(ttl)) return {"the lifetime is out of bounds"};
    if (!token.accessor_id().empty()) {
        const auto* const stored = store.find<schema::AclToken>("acl_tokens", id_of(token));
        if (stored == nullptr) return {"the token does not exist"};
        if (stored->global() != token.global() ||
            (ttl != 0s && ttl.count() != stored->expiration_ttl()))
            return {"Global and the expiry time cannot change"};
    }
    for (const auto& role : token.roles()) {
        if (store.lacks("acl_roles", uuid_text(role.id())))
            return {.on_arrival = "a role does not exist"};
    }
    return {};
}

Refusals of_exchange(const Store& store, const std::string& secret, WallTime now) {
    for (const Row& row : store.rows("one_time_tokens")) {
        const auto& token = row.as<schema::OneTimeToken>();
        if (token.one_time_secret_id() != secret) continue;
        return {store.lacks("acl_tokens", row.id) ? "its token is deleted" : "",
                token.expires_at() <= now.value() ? "the one-time token has expired" : ""};
    }
    return {"the one-time token does not exist"};
}

Refusals of_policy(const schema::AclPolicy& policy) {
    // Tenants spell every wrong block, key and capability in this way.
    if (policy.rules().contains("unknown")) return {"a rule has an unknown word"};
    return naming_refusals(policy, "-");
}

// The model knows keys in files, and methods without a client secret.
bool is_valid_assertion(const schema::OidcClientAssertion& assertion) {
    if (assertion.key_algorithm().starts_with("HS") ||
        as_map(assertion.extra_headers()).contains("kid"))
        return false;
    if (assertion.key_source() == "nomad") return !assertion.has_private_key();
    const auto& key = assertion.private_key();
    return assertion.key_source() == "private_key" && key.pem_key_file().starts_with('/') &&
           key.key_id().empty() != key.pem_cert_file().empty();
}

Refusals of_auth_method(const Store& store, const schema::AclAuthMethod& method) {
    if (!is_valid_lifetime(Duration{method.max_token_ttl()}))
        return {"MaxTokenTTL is out of bounds"};
    if (!has_word("JWT OIDC", method.type()) || !has_word("local global", method.token_locality()))
        return {"the type or the locality is unknown"};
    if (!method.config().oidc_discovery_url().starts_with("https://") ||
        (method.type() == "OIDC" && method.config().oidc_client_id().empty()))
        return {"the provider is not configured"};
    if (method.config().has_oidc_client_assertion() &&
        !is_valid_assertion(method.config().oidc_client_assertion()))
        return {"the client assertion is not valid"};
    for (const Row& other : store.rows("auth_methods")) {
        if (method.is_default() && other.id != method.name() &&
            other.as<schema::AclAuthMethod>().is_default())
            return {"another method is the default"};
    }
    return naming_refusals(method, "-");
}

Refusals of_binding_rule(const Store& store, const schema::AclBindingRule& rule) {
    if (store.lacks("auth_methods", rule.auth_method())) return {"the method does not exist"};
    if (rule.selector().starts_with("unknown")) return {"the selector names an unknown field"};
    const bool fits =
        has_word(rule.bind_name().empty() ? "management" : "role policy", rule.bind_type());
    return {fits ? "" : "the bind name does not fit the bind type"};
}

}  // namespace

std::optional<Refusals> acl_refusals_of(const schema::Request& request, const Store& store,
                                        WallTime now) {
    const schema::AclChange& change = request.change_acl();
    const auto of_removal = [&](std::string_view table, const std::string& id) {
        return Refusals{store.lacks(table, id) ? "it does not exist" : ""};
    };
    if (change.has_put_policy()) return of_policy(change.put_policy());
    if (change.has_put_auth_method()) return of_auth_method(store, change.put_auth_method());
    if (change.has_put_binding_rule()) return of_binding_rule(store, change.put_binding_rule());
    if (change.has_remove_auth_method())
        return of_removal("auth_methods", change.remove_auth_method());
    if (change.has_remove_binding_rule())
        return of_removal("binding_rules", uuid_text(change.remove_binding_rule()));
    if (change.has_put_role()) return of_role(store, change.put_role());
    if (change.has_put_token()) return of_token(store, change.put_token());
    if (change.has_remove_role()) return of_removal("acl_roles", uuid_text(change.remove_role()));
    if (change.has_remove_token())
        return of_removal("acl_tokens", uuid_text(change.remove_token()));
    if (change.has_remove_policy() || change.has_put_one_time_token()) return Refusals{};
    if (change.has_exchange_one_time_token())
        return of_exchange(store, change.exchange_one_time_token().one_time_secret_id(), now);
    if (!change.has_bootstrap()) return std::nullopt;
    const Message* const done = store.find("acl_bootstrap", "");
    const bool is_open =
        done == nullptr || number_in(*done, "modify_index") ==
                               request.authentication().vouched().bootstrap_reset_index();
    return Refusals{is_open ? "" : "the bootstrap is done"};
}

}  // namespace drover::sim::model::access
