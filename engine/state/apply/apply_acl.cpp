// Applies changes to policies, roles, tokens, auth methods and binding rules. The leader has
// already validated each object. Checks that depend on other rows run here, where no other entry
// can interleave.
#include <vector>

#include "engine/schema/acl.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/rules/bootstrap.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::state {
namespace {

using Change = schema::AclChange;

// A row with a create index is an update, which must not recreate a row that was deleted meanwhile.
template <Plain Kind>
Result<void> store(Context& context, const typename Kind::Row& requested, const char* noun) {
    if (!Kind::is_sound(requested))
        return fail(Errc::invalid_argument, std::string{noun} + " has no id");
    if (requested.create_index() != 0 && !context.find<Kind>(Kind::key(requested)))
        return fail(Errc::not_found, std::string{noun} + " not found");
    context.upsert<Kind>(requested);
    return {};
}

template <Plain Kind>
Result<void> drop(Context& context, const typename Kind::Key& key, const char* noun) {
    if (!context.tables().of<Kind>().contains(key))
        return fail(Errc::not_found, std::string{noun} + " not found");
    context.write.erase<Kind>(key);
    return {};
}

template <Plain Kind, class Goes>
void drop_if(Context& context, Goes goes) {
    for (const auto& row : copied(context.tables().of<Kind>().all(), goes))
        context.write.erase<Kind>(Kind::key(*row));
}

Result<void> put_token(Context& context, const schema::AclToken& token) {
    const Uuid* const owner = context.tables().derived.accessors_by_secret.find(token.secret_id());
    if (owner != nullptr && *owner != AclTokens::key(token))
        return fail(Errc::invalid_argument, "another token has this secret; choose a new one");
    return store<AclTokens>(context, token, "ACL token");
}

Result<void> bootstrap(Context& context, const Change::Bootstrap& body) {
    if (auto open = check_bootstrap(context.tables(), body.reset_index()); !open) return open;
    if (auto stored = put_token(context, body.token()); !stored) return stored;
    context.put<AclBootstraps>({});
    return {};
}

Result<void> put_role(Context& context, const schema::AclRole& role) {
    for (const auto& other : context.tables().of<AclRoles>().all()) {
        if (other->name() == role.name() && other->id() != role.id())
            return fail(Errc::invalid_argument,
                        "role with name " + role.name() + " already exists");
    }
    for (const auto& link : role.policies()) {
        if (!context.tables().of<AclPolicies>().contains(link.name()))
            return fail(Errc::invalid_argument, "cannot find policy " + link.name());
    }
    return store<AclRoles>(context, role, "ACL role");
}

Result<void> remove_token(Context& context, const Uuid& accessor) {
    if (drop<AclTokens>(context, accessor, "ACL token")) return {};
    return fail(Errc::invalid_argument, "Cannot delete nonexistent tokens: " + accessor.text());
}

// Each ACL token has at most one one-time token, so that its holder cannot fill the table.
Result<void> put_one_time_token(Context& context, const schema::OneTimeToken& token) {
    drop_if<OneTimeTokens>(
        context, [&](const auto& other) { return other.accessor_id() == token.accessor_id(); });
    return store<OneTimeTokens>(context, token, "one-time token");
}

Result<void> exchange(Context& context, const schema::OneTimeToken& token) {
    const bool is_good = context.tables().of<AclTokens>().contains(to_uuid(token.accessor_id())) &&
                         drop<OneTimeTokens>(context, token.one_time_secret_id(), "one-time token");
    if (is_good) return {};
    return fail(Errc::permission_denied, "Permission denied");
}

// Checks that the secrets' root keys exist, since an operator may have removed one after the
// proposal. An unchanged secret whose key was force-removed does not block other changes to the
// method.
Result<void> check_sealing_keys(const Tables& tables, const schema::AclAuthMethod& method) {
    const auto* const stored = tables.of<AuthMethods>().find(AuthMethods::key(method));
    for (const schema::SealedSecret* secret : sealed_secrets_of(method)) {
        const auto is_same = [&](const auto* old) { return old->sealed() == secret->sealed(); };
        if (tables.of<RootKeys>().contains(to_uuid(secret->key_id())) ||
            (stored != nullptr && std::ranges::any_of(sealed_secrets_of(*stored->row), is_same)))
            continue;
        return fail(Errc::overloaded, "the root key that sealed the auth method's secret is gone" +
                                          std::string{seal_again_text});
    }
    return {};
}

// The modify index is unchanged, so that logins in progress continue and no event is sent.
Result<void> reseal_auth_method(Context& context, const schema::AclAuthMethod& method) {
    const auto* const stored = context.tables().of<AuthMethods>().find(AuthMethods::key(method));
    if (stored == nullptr || stored->row->modify_index() != method.modify_index())
        return fail(Errc::conflict, "the auth method has changed since it was read");
    if (auto known = check_sealing_keys(context.tables(), method); !known) return known;
    auto row = std::make_shared<schema::AclAuthMethod>(*stored->row);
    *row->mutable_config() = method.config();
    context.write.put<AuthMethods>(std::move(row));
    return {};
}

Result<void> put_auth_method(Context& context, const schema::AclAuthMethod& method) {
    if (auto known = check_sealing_keys(context.tables(), method); !known) return known;
    for (const auto& other : context.tables().of<AuthMethods>().all()) {
        if (method.is_default() && other->is_default() && other->name() != method.name())
            return fail(Errc::invalid_argument, "default method already exists: " + other->name());
    }
    return store<AuthMethods>(context, method, "ACL auth method");
}

Result<void> remove_auth_method(Context& context, const std::string& name) {
    if (auto dropped = drop<AuthMethods>(context, name, "ACL auth method"); !dropped)
        return dropped;
    drop_if<BindingRules>(context, [&](const auto& rule) { return rule.auth_method() == name; });
    return {};
}

Result<void> put_binding_rule(Context& context, const schema::AclBindingRule& rule) {
    if (!context.tables().of<AuthMethods>().contains(rule.auth_method()))
        return fail(Errc::invalid_argument, "ACL auth method " + rule.auth_method() + " not found");
    return store<BindingRules>(context, rule, "ACL binding rule");
}

void remove_expired(Context& context, const Change::Expired& expired) {
    for (const auto& id : expired.accessor_ids()) context.write.erase<AclTokens>(to_uuid(id));
    for (const auto& secret : expired.one_time_secret_ids())
        context.write.erase<OneTimeTokens>(secret);
}

}  // namespace

Result<void> apply_body(Context& context, const schema::AclChange& body) {
    switch (body.kind_case()) {
        case Change::kBootstrap:
            return bootstrap(context, body.bootstrap());
        case Change::kPutPolicy:
            return store<AclPolicies>(context, body.put_policy(), "ACL policy");
        case Change::kRemovePolicy:
            context.write.erase<AclPolicies>(body.remove_policy());
            return {};
        case Change::kPutRole:
            return put_role(context, body.put_role());
        case Change::kRemoveRole:
            return drop<AclRoles>(context, to_uuid(body.remove_role()), "ACL role");
        case Change::kPutToken:
            return put_token(context, body.put_token());
        case Change::kRemoveToken:
            return remove_token(context, to_uuid(body.remove_token()));
        case Change::kPutOneTimeToken:
            return put_one_time_token(context, body.put_one_time_token());
        case Change::kExchangeOneTimeToken:
            return exchange(context, body.exchange_one_time_token());
        case Change::kPutAuthMethod:
            return body.reseal() ? reseal_auth_method(context, body.put_auth_method())
                                 : put_auth_method(context, body.put_auth_method());
        case Change::kRemoveAuthMethod:
            return remove_auth_method(context, body.remove_auth_method());
        case Change::kPutBindingRule:
            return put_binding_rule(context, body.put_binding_rule());
        case Change::kRemoveBindingRule:
            return drop<BindingRules>(context, to_uuid(body.remove_binding_rule()),
                                      "ACL binding rule");
        case Change::kRemoveExpired:
            remove_expired(context, body.remove_expired());
            return {};
        case Change::KIND_NOT_SET:
            break;
    }
    return fail(Errc::invalid_argument, "the change of access control names nothing to change");
}

std::span<const Applier> acl_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_acl>(schema::Entry::kChangeAcl),
    };
    return table;
}

}  // namespace drover::state
