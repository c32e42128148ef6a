// Turns requests for auth methods and binding rules into log entries. See draft.hpp.
#include "engine/acl/auth_method.hpp"
#include "engine/acl/binding.hpp"
#include "engine/server/writes/active_key.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/state/query/shown_acl.hpp"

namespace drover::server {
namespace {

// Fields that an update leaves empty keep their stored values, except Default. A Config is replaced
// as a whole.
void merge_auth_method(schema::AclAuthMethod& method, const schema::AclAuthMethod& stored) {
    if (method.type().empty()) method.set_type(stored.type());
    if (method.token_locality().empty()) method.set_token_locality(stored.token_locality());
    if (method.token_name_format().empty())
        method.set_token_name_format(stored.token_name_format());
    if (method.max_token_ttl() == 0) method.set_max_token_ttl(stored.max_token_ttl());
    if (!method.has_config() && stored.has_config()) *method.mutable_config() = stored.config();
}

Result<void> restore_redacted(schema::AclAuthMethod& method,
                              const schema::AclAuthMethodConfig& stored) {
    const auto nothing_stored = [](const std::string& field) {
        return fail(Errc::invalid_argument,
                    "auth method 0 invalid: " + field +
                        " is \"redacted\", which keeps the stored secret, and none is stored; "
                        "write the secret itself");
    };
    if (method.config().oidc_client_secret() == state::redacted_text) {
        if (stored.oidc_client_secret().empty() && !stored.has_sealed_client_secret())
            return nothing_stored("OIDCClientSecret");
        method.mutable_config()->set_oidc_client_secret(stored.oidc_client_secret());
        if (stored.has_sealed_client_secret())
            *method.mutable_config()->mutable_sealed_client_secret() =
                stored.sealed_client_secret();
    }
    if (method.config().oidc_client_assertion().private_key().pem_key() == state::redacted_text) {
        const std::string& key = stored.oidc_client_assertion().private_key().pem_key();
        if (key.empty() && !stored.has_sealed_pem_key()) return nothing_stored("PemKey");
        auto& assertion = *method.mutable_config()->mutable_oidc_client_assertion();
        assertion.mutable_private_key()->set_pem_key(key);
        if (stored.has_sealed_pem_key())
            *method.mutable_config()->mutable_sealed_pem_key() = stored.sealed_pem_key();
    }
    return {};
}

// Description and selector are not merged, because an empty value is meaningful for them.
Result<void> merge_binding_rule(schema::AclBindingRule& rule,
                                const schema::AclBindingRule& stored) {
    if (rule.auth_method().empty()) rule.set_auth_method(stored.auth_method());
    if (rule.bind_type().empty()) rule.set_bind_type(stored.bind_type());
    if (rule.bind_name().empty() && rule.bind_type() != "management")
        rule.set_bind_name(stored.bind_name());
    if (rule.auth_method() == stored.auth_method()) return {};
    return fail(Errc::invalid_argument,
                "cannot update auth method for binding rule, create a new rule instead");
}

// `stored` is null for a new row.
template <class Row>
void stamp_login_row(const DraftContext& context, Row& row, const Row* stored) {
    const std::int64_t now = context.mint.wall.value();
    row.set_create_time(stored != nullptr ? stored->create_time() : now);
    row.set_modify_time(now);
    row.set_create_index(stored != nullptr ? stored->create_index() : 0);
    row.clear_modify_index();
}

}  // namespace

Result<void> complete_auth_method(const DraftContext& context, schema::AclAuthMethod& method) {
    for (const schema::SealedSecret* secret : state::sealed_secrets_of(method)) {
        if (auto good = check_sealed_by_active_key(context.view, secret->key_id()); !good)
            return good;
    }
    // Re-encryption changes only the secrets' ciphertext, and apply() checks the modify index.
    if (context.request.change_acl().reseal()) return {};
    const auto stored = context.view.find<state::AuthMethods>(method.name());
    const auto& before = stored ? *stored : schema::AclAuthMethod::default_instance();
    merge_auth_method(method, before);
    if (auto restored = restore_redacted(method, before.config()); !restored) return restored;
    acl::fill_auth_method_defaults(method);
    if (auto good = acl::check_auth_method(method, context.token_lifetime); !good)
        return fail(Errc::invalid_argument, "auth method 0 invalid: " + good.error().message);
    stamp_login_row(context, method, stored.get());
    return {};
}

Result<void> complete_binding_rule(const DraftContext& context, schema::AclBindingRule& rule) {
    const Uuid id = state::to_uuid(rule.id());
    const auto stored = context.view.find<state::BindingRules>(id);
    if (!rule.id().empty() && !stored)
        return fail(Errc::invalid_argument, "cannot find binding rule " + id.text());
    if (stored) {
        if (auto merged = merge_binding_rule(rule, *stored); !merged) return merged;
    }
    if (auto good = acl::check_binding_rule(rule); !good)
        return fail(Errc::invalid_argument, "binding rule 0 invalid: " + good.error().message);
    if (!stored) rule.set_id(context.mint.uuid().raw());
    stamp_login_row(context, rule, stored.get());
    return {};
}

}  // namespace drover::server
