// Turns requests for ACL policies, roles and tokens into log entries, and builds their responses.
// See draft.hpp.
#include <algorithm>
#include <set>

#include "engine/policy/policy.hpp"
#include "engine/policy/workload.hpp"
#include "engine/schema/node.pb.h"
#include "engine/server/writes/writes.hpp"
#include "engine/state/query/shown_acl.hpp"
#include "engine/state/rules/bootstrap.hpp"

namespace drover::server {
namespace {

using AclChange = schema::AclChange;

constexpr Duration one_time_lifetime = std::chrono::minutes{10};
// The number of links is limited because every request with the token resolves all of them.
constexpr int acl_link_count_max = 1024;
constexpr std::size_t linked_name_size_max = 128;

// Nomad's tools expect the object's name, such as "token 0", before the reason.
Result<void> as_invalid(const char* what, Result<void> checked) {
    if (checked) return {};
    return fail(Errc::invalid_argument, std::string{what} + " invalid: " + checked.error().message);
}

// The engine's own generator is predictable by design, so secrets come from the host.
Result<std::string> fresh_secret(const DraftContext& context) {
    const std::string& secret = context.request.authentication().vouched().fresh_secret();
    if (secret.empty()) return fail(Errc::internal, "the server's host gave no secret");
    return secret;
}

Result<void> check_link_count(int count, const char* what) {
    if (count <= acl_link_count_max) return {};
    return fail(Errc::invalid_argument, "it names " + std::to_string(count) + " " + what + "; " +
                                            std::to_string(acl_link_count_max) + " are allowed");
}

Result<void> check_policy(const schema::AclPolicy& policy) {
    if (auto good = acl::check_policy_name(policy.name()); !good) return good;
    if (auto good = acl::check_description(policy.description()); !good) return good;
    if (auto parsed = acl::parse_policy(policy.rules()); !parsed)
        return fail(Errc::invalid_argument, "failed to parse rules: " + parsed.error().message);
    const schema::JobAcl& to = policy.job_acl();
    return acl::check_attachment({to.namespace_(), to.job_id(), to.group(), to.task()});
}

Result<void> complete_role(const DraftContext& context, schema::AclRole& role) {
    if (auto good = acl::check_role_name(role.name()); !good) return as_invalid("role 0", good);
    if (auto good = acl::check_description(role.description()); !good)
        return as_invalid("role 0", good);
    if (role.policies().empty())
        return fail(Errc::invalid_argument,
                    "role 0 invalid: at least one policy should be specified");
    if (auto good = check_link_count(role.policies_size(), "policies"); !good)
        return as_invalid("role 0", good);
    schema::AclRole requested = role;
    role.clear_policies();
    std::set<std::string> named;
    for (const auto& link : requested.policies()) {
        if (named.insert(link.name()).second) *role.add_policies() = link;
    }
    const auto stored = context.view.find<state::AclRoles>(state::to_uuid(role.id()));
    if (!role.id().empty() && !stored)
        return fail(Errc::invalid_argument, "cannot find role " + state::to_uuid(role.id()).text());
    if (!stored) role.set_id(context.mint.uuid().raw());
    role.set_create_index(stored ? stored->create_index() : 0);
    return {};
}

// Role links are stored by ID, so that a role can be renamed.
Result<void> resolve_roles(const state::StateView& view, schema::AclToken& token) {
    const auto links = token.roles();
    token.clear_roles();
    std::set<std::string> linked;
    for (const schema::AclRoleLink& link : links) {
        const auto role = link.id().empty() ? state::role_by_name(view, link.name())
                                            : view.find<state::AclRoles>(state::to_uuid(link.id()));
        if (!role) {
            return fail(Errc::invalid_argument,
                        "cannot find role " +
                            (link.id().empty() ? link.name() : state::to_uuid(link.id()).text()));
        }
        if (linked.insert(role->id()).second) token.add_roles()->set_id(role->id());
    }
    return {};
}

Result<void> check_token(const schema::AclToken& token) {
    if (auto good = acl::check_token_name(token.name()); !good) return good;
    if (auto good = check_link_count(token.policies_size(), "policies"); !good) return good;
    if (auto good = check_link_count(token.roles_size(), "roles"); !good) return good;
    // As in Nomad, a token may name a policy that does not exist.
    for (const std::string& name : token.policies()) {
        if (name.size() > linked_name_size_max) return acl::check_policy_name(name);
    }
    const auto type = acl::parse_token_type(token.type());
    if (!type) return tl::unexpected{type.error()};
    return acl::check_token_rights(*type, static_cast<std::size_t>(token.policies_size()),
                                   static_cast<std::size_t>(token.roles_size()));
}

Result<void> complete_new_token(const DraftContext& context, schema::AclToken& token) {
    const std::int64_t now = context.mint.wall.value();
    if (token.has_expiration_time() && token.expiration_time() == 0) token.clear_expiration_time();
    if (token.has_expiration_time() && token.expiration_time() <= now)
        return fail(Errc::invalid_argument,
                    "token 0 invalid: expiration time cannot be before create time");
    const Duration lifetime{token.has_expiration_time() ? token.expiration_time() - now
                                                        : token.expiration_ttl()};
    if (auto good = acl::check_token_lifetime(lifetime, context.token_lifetime); !good)
        return as_invalid("token 0", good);
    if (lifetime != Duration::zero()) token.set_expiration_time(now + lifetime.count());
    auto secret = fresh_secret(context);
    if (!secret) return tl::unexpected{secret.error()};
    token.set_secret_id(std::move(*secret));
    token.set_accessor_id(context.mint.uuid().raw());
    token.set_create_time(now);
    token.clear_create_index();
    return {};
}

// Other callers can read accessors, and a node knows its own secret.
Result<void> check_chosen_secret(const state::StateView& view, const Uuid& secret) {
    const bool is_of_node = std::ranges::any_of(view.nodes(), [&](const state::NodePtr& node) {
        return Uuid::from_text(node->secret_id()) == secret;
    });
    if (secret != Uuid{} && !is_of_node && !view.node(secret) &&
        !view.find<state::AclTokens>(secret))
        return {};
    return fail(Errc::invalid_argument,
                "token 0 invalid: SecretID is all zeros, a token's accessor, or a node's ID or "
                "secret; use a new random UUID");
}

// Creates a token with the IDs that it has in another cluster.
Result<void> complete_uploaded_token(const DraftContext& context, schema::AclToken& token) {
    const schema::AclToken given = token;
    const auto secret = Uuid::from_text(given.secret_id());
    if (given.type() != "client")
        return fail(Errc::invalid_argument,
                    "token 0 invalid: cannot upload management tokens; create a new one");
    if (!secret || secret->raw() == given.accessor_id())
        return fail(Errc::invalid_argument,
                    "token 0 invalid: SecretID must be a UUID, and differ from AccessorID");
    if (auto good = check_chosen_secret(context.view, *secret); !good) return good;
    const Uuid accessor = state::to_uuid(given.accessor_id());
    if (accessor == Uuid{} ||
        context.view.tables().derived.accessors_by_secret.contains(accessor.text()))
        return fail(Errc::invalid_argument,
                    "token 0 invalid: AccessorID is all zeros or in use; use a new random UUID");
    if (auto made = complete_new_token(context, token); !made) return made;
    token.set_accessor_id(given.accessor_id());
    token.set_secret_id(given.secret_id());
    return {};
}

// An update may change only the name, type, policies and roles.
Result<void> complete_changed_token(const DraftContext& context, schema::AclToken& token) {
    const Uuid accessor = state::to_uuid(token.accessor_id());
    const auto stored = context.view.find<state::AclTokens>(accessor);
    // A token that was read from here has an index, and an update must not revive it.
    if (!stored && !token.secret_id().empty() && token.create_index() == 0)
        return complete_uploaded_token(context, token);
    if (!stored) return fail(Errc::invalid_argument, "cannot find token " + accessor.text());
    if (token.global() != stored->global())
        return fail(Errc::invalid_argument, "cannot toggle global mode of " + accessor.text());
    if (!token.secret_id().empty() && token.secret_id() != stored->secret_id())
        return fail(Errc::invalid_argument,
                    "token 0 invalid: cannot update the secret; create a new token");
    const bool moves_the_end =
        (token.expiration_ttl() != 0 && token.expiration_ttl() != stored->expiration_ttl()) ||
        (token.expiration_time() != 0 && token.expiration_time() != stored->expiration_time());
    if (moves_the_end)
        return fail(Errc::invalid_argument,
                    "token 0 invalid: cannot update expiration time; create a new token");
    schema::AclToken changed = *stored;
    changed.set_name(token.name());
    changed.set_type(token.type());
    *changed.mutable_policies() = token.policies();
    *changed.mutable_roles() = token.roles();
    token = std::move(changed);
    return {};
}

Result<void> complete_token(const DraftContext& context, schema::AclToken& token) {
    if (auto good = as_invalid("token 0", check_token(token)); !good) return good;
    if (auto resolved = resolve_roles(context.view, token); !resolved) return resolved;
    return token.accessor_id().empty() ? complete_new_token(context, token)
                                       : complete_changed_token(context, token);
}

Result<void> complete_bootstrap(const DraftContext& context, AclChange::Bootstrap& bootstrap) {
    const std::string chosen = bootstrap.token().secret_id();
    if (!chosen.empty() && !Uuid::from_text(chosen))
        return fail(Errc::invalid_argument, "invalid acl token");
    // A refusal that depended on the state would tell anybody which IDs exist.
    if (!chosen.empty() && Uuid::from_text(chosen) == Uuid{})
        return fail(Errc::invalid_argument,
                    "invalid acl token: it is all zeros; use a random UUID");
    bootstrap.Clear();
    schema::AclToken& token = *bootstrap.mutable_token();
    token.set_name("Bootstrap Token");
    token.set_type("management");
    token.set_global(true);
    if (auto made = complete_new_token(context, token); !made) return made;
    if (!chosen.empty()) token.set_secret_id(chosen);
    bootstrap.set_reset_index(context.request.authentication().vouched().bootstrap_reset_index());
    // Check before proposing: bootstrap needs no token, so a rejected request must not cost a log
    // entry.
    return state::check_bootstrap(context.view.tables(), bootstrap.reset_index());
}

Result<void> complete_one_time_token(const DraftContext& context, schema::OneTimeToken& token) {
    auto secret = fresh_secret(context);
    if (!secret) return tl::unexpected{secret.error()};
    token.Clear();
    token.set_one_time_secret_id(std::move(*secret));
    token.set_accessor_id(context.caller->id.raw());
    token.set_expires_at(context.mint.wall.value() + one_time_lifetime.count());
    return {};
}

Result<void> complete_exchange(const DraftContext& context, schema::OneTimeToken& token) {
    const auto stored = context.view.find<state::OneTimeTokens>(token.one_time_secret_id());
    if (!stored || stored->expires_at() <= context.mint.wall.value())
        return fail(Errc::permission_denied, "Permission denied");
    token = *stored;
    return {};
}

Result<void> complete(const DraftContext& context, AclChange& change) {
    switch (change.kind_case()) {
        case AclChange::kBootstrap:
            return complete_bootstrap(context, *change.mutable_bootstrap());
        case AclChange::kPutPolicy:
            change.mutable_put_policy()->clear_create_index();
            return as_invalid("policy 0", check_policy(change.put_policy()));
        case AclChange::kPutRole:
            return complete_role(context, *change.mutable_put_role());
        case AclChange::kPutToken:
            return complete_token(context, *change.mutable_put_token());
        case AclChange::kPutOneTimeToken:
            return complete_one_time_token(context, *change.mutable_put_one_time_token());
        case AclChange::kExchangeOneTimeToken:
            return complete_exchange(context, *change.mutable_exchange_one_time_token());
        case AclChange::kPutAuthMethod:
            return complete_auth_method(context, *change.mutable_put_auth_method());
        case AclChange::kPutBindingRule:
            return complete_binding_rule(context, *change.mutable_put_binding_rule());
        case AclChange::kRemovePolicy:
        case AclChange::kRemoveRole:
        case AclChange::kRemoveToken:
        case AclChange::kRemoveAuthMethod:
        case AclChange::kRemoveBindingRule:
            return {};
        case AclChange::kRemoveExpired:
        case AclChange::KIND_NOT_SET:
            break;
    }
    return fail(Errc::invalid_argument, "the change of access control names nothing to change");
}

// Returns the row as it is stored after the write, or null.
template <state::Plain Kind>
typename Kind::Pointer stored_row(const AppliedWrite& written,
                                  const typename Kind::Row& requested) {
    return written.after.find<Kind>(Kind::key(requested));
}

Result<Draft> draft_change_acl(const DraftContext& context) {
    auto entry = entry_for(context);
    AclChange& change = *entry->mutable_change_acl() = context.request.change_acl();
    if (auto done = complete(context, change); !done) return tl::unexpected{done.error()};
    return Draft{sealed(std::move(entry))};
}

void fill_acl_response(const AppliedWrite& written) {
    const AclChange& change = written.entry.change_acl();
    const state::StateView& after = written.after;
    schema::AclObjects& out = *written.response.mutable_acl();
    const auto add_token = [&](const std::string& accessor) {
        if (const auto row = after.find<state::AclTokens>(state::to_uuid(accessor)))
            *out.add_tokens() = state::shown(after, *row);
    };
    if (change.has_bootstrap()) add_token(change.bootstrap().token().accessor_id());
    if (change.has_put_token()) add_token(change.put_token().accessor_id());
    if (change.has_exchange_one_time_token())
        add_token(change.exchange_one_time_token().accessor_id());
    if (change.has_put_role()) {
        if (const auto row = stored_row<state::AclRoles>(written, change.put_role()))
            *out.add_roles() = *row;
    } else if (change.has_put_one_time_token()) {
        if (const auto row = stored_row<state::OneTimeTokens>(written, change.put_one_time_token()))
            *out.add_one_time_tokens() = *row;
    } else if (change.has_put_auth_method()) {
        if (const auto row = stored_row<state::AuthMethods>(written, change.put_auth_method()))
            *out.add_auth_methods() = state::redacted(*row);
    } else if (change.has_put_binding_rule()) {
        if (const auto row = stored_row<state::BindingRules>(written, change.put_binding_rule()))
            *out.add_binding_rules() = *row;
    }
}

}  // namespace

std::span<const Write> acl_writes() {
    static constexpr std::array table{
        Write{schema::Request::kChangeAcl, AppliedView{}, draft_change_acl, fill_acl_response},
    };
    return table;
}

}  // namespace drover::server
