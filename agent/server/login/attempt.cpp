// Verifies a login, applies the binding rules and issues the ACL token. See attempt.hpp.
#include "agent/server/login/attempt.hpp"

#include "agent/log/log.hpp"
#include "agent/rpc/login_calls.hpp"
#include "agent/server/login/oidc.hpp"
#include "agent/server/login/verify.hpp"
#include "engine/acl/binding.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/state/types.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::login {
namespace {

using schema::JsonValue;
using Method = schema::AclAuthMethod;

constexpr std::string_view log_part = "server.login";

std::string answer_with(const char* name, JsonValue value) {
    return schema::print_json(JsonValue::Object{{name, std::move(value)}});
}

Result<void> check_fields(const std::string& call, const JsonValue& body) {
    std::string missing;
    const auto need = [&](const char* name) {
        if (string_of(body, name).empty())
            missing += (missing.empty() ? "" : ", ") + std::string{name};
    };
    need("AuthMethodName");
    if (call == jwt_call) {
        need("LoginToken");
    } else {
        need("RedirectURI");
        need("ClientNonce");
    }
    if (call == complete_auth_call) {
        need("State");
        need("Code");
    }
    if (missing.empty()) return {};
    const std::string what = call == jwt_call        ? "login"
                             : call == auth_url_call ? "OIDC auth-url"
                                                     : "OIDC complete-auth";
    return fail(Errc::invalid_argument, "invalid " + what + " request: missing " + missing);
}

Result<Method> find_method(const AskEngine& ask, const std::string& name, const std::string& type) {
    schema::Request request;
    request.mutable_query()->set_auth_method(name);
    const auto found = ask(std::move(request));
    const std::string named = "auth-method " + drover::quoted(name);
    if (!found && found.error().code != Errc::not_found) return tl::unexpected{found.error()};
    if (!found || found->auth_methods().empty())
        return fail(Errc::invalid_argument, named + " not found");
    const Method& method = found->auth_methods(0);
    if (method.type() != type) {
        return fail(Errc::invalid_argument, "unsupported auth-method type: " + method.type() +
                                                "; this request needs the type " + type);
    }
    if (method.has_config()) return method;
    return fail(Errc::invalid_argument,
                named + " has no Config; add one with `drover acl auth-method update -config`");
}

Result<JsonValue> verify_login_token(Providers& providers, const Method& method,
                                     const std::string& token) {
    if (!method.config().jwt_validation_pub_keys().empty() || !method.config().jwks_url().empty())
        return verify_token(providers, method.config(), nullptr, token);
    const auto discovery = discover(providers, method.config());
    if (!discovery) return tl::unexpected{discovery.error()};
    return verify_token(providers, method.config(), &*discovery, token);
}

// Adds the bound roles and policies to the token, and skips those that do not exist.
Result<void> add_bound_permissions(const AskEngine& ask, const acl::Bindings& bindings,
                                   schema::AclToken& token) {
    token.set_type(bindings.management ? "management" : "client");
    if (bindings.management) return {};
    for (const std::string& name : bindings.roles) {
        schema::Request request;
        request.mutable_query()->set_acl_role_by_name(name);
        const auto found = ask(std::move(request));
        if (!found && found.error().code != Errc::not_found) return tl::unexpected{found.error()};
        if (found && !found->roles().empty()) token.add_roles()->set_id(found->roles(0).id());
    }
    for (const std::string& name : bindings.policies) {
        schema::Request request;
        request.mutable_query()->set_acl_policy(name);
        const auto found = ask(std::move(request));
        if (!found && found.error().code != Errc::not_found) return tl::unexpected{found.error()};
        if (found) token.add_policies(name);
    }
    if (!token.roles().empty() || !token.policies().empty()) return {};
    return fail(Errc::invalid_argument, "no role or policy bindings matched");
}

Result<std::string> issue_token(const AskEngine& ask, const Method& method, JsonValue claims) {
    const std::string about = "auth method " + method.name() + ": ";
    const bool is_verbose = method.config().verbose_logging();
    claims.remove("nonce");  // the nonce may be the caller's ClientNonce
    if (is_verbose) log(LogLevel::info, log_part, about + "claims " + schema::print_json(claims));
    const auto mapped = acl::map_claims(method.config(), claims);
    if (!mapped) return tl::unexpected{mapped.error()};
    if (is_verbose) log(LogLevel::info, log_part, about + "mapped " + schema::print_json(*mapped));

    schema::Request query;
    query.mutable_query()->mutable_list_binding_rules();
    const auto rules = ask(std::move(query));
    if (!rules) return tl::unexpected{rules.error()};
    acl::Bindings bindings;
    for (const schema::AclBindingRule& rule : rules->binding_rules())
        acl::apply_binding_rule(method, rule, *mapped, bindings);
    for (const std::string& warning : bindings.warnings)
        log(LogLevel::warn, log_part, about + warning);

    schema::Request request;
    schema::AclToken& new_token = *request.mutable_change_acl()->mutable_put_token();
    new_token.set_name(acl::token_name_for(method, *mapped));
    new_token.set_global(method.token_locality() == "global");
    new_token.set_expiration_ttl(method.max_token_ttl());
    if (auto added = add_bound_permissions(ask, bindings, new_token); !added)
        return tl::unexpected{added.error()};

    // Read the method again: the provider may have taken seconds, and an operator may have removed
    // its keys in that time.
    const auto current = find_method(ask, method.name(), method.type());
    if (!current) return tl::unexpected{current.error()};
    if (current->modify_index() != method.modify_index())
        return fail(Errc::conflict, "the auth method was changed during the login; log in again");

    const auto written = ask(std::move(request));
    if (!written) return tl::unexpected{written.error()};
    if (written->tokens().empty()) return fail(Errc::internal, "the new token is already deleted");
    const schema::AclToken& token = written->tokens(0);
    log(LogLevel::info, log_part,
        about + "subject " + drover::quoted(text_member(claims, "sub")) +
            " got the token with accessor " + state::to_uuid(token.accessor_id()).text());
    return answer_with("Token", schema::to_json_value(token, {.redact = false}));
}

}  // namespace

Result<std::string> attempt(const schema::HostCall& call, Providers& providers,
                            const AskEngine& ask, const FetchRootKey& root_key,
                            const OpenSecrets& open_secrets) {
    const auto body = schema::parse_json(call.payload(), {.depth = 8, .bytes = call_bytes_max});
    if (!body) return fail(Errc::invalid_argument, "the body is not a flat JSON object");
    if (auto good = check_fields(call.name(), *body); !good) return tl::unexpected{good.error()};
    const bool is_jwt = call.name() == jwt_call;
    const auto method =
        find_method(ask, string_of(*body, "AuthMethodName"), is_jwt ? "JWT" : "OIDC");
    if (!method) return tl::unexpected{method.error()};

    const OidcRequest oidc{string_of(*body, "RedirectURI"), string_of(*body, "ClientNonce"),
                           string_of(*body, "State"), string_of(*body, "Code"),
                           string_of(*body, "Iss")};
    if (call.name() == auth_url_call) {
        const auto url = auth_url(providers, *method, oidc, io::wall_now());
        if (!url) return url;
        return answer_with("AuthURL", *url);
    }
    const auto opened = is_jwt ? method : open_secrets(*method);
    if (!opened) return tl::unexpected{opened.error()};
    auto claims = is_jwt ? verify_login_token(providers, *method, string_of(*body, "LoginToken"))
                         : complete_auth(providers, *opened, oidc, root_key, io::wall_now());
    if (claims) return issue_token(ask, *method, std::move(*claims));
    // Unauthenticated callers can trigger this line, so it is logged at debug level by default.
    log(method->config().verbose_logging() ? LogLevel::info : LogLevel::debug, log_part,
        "auth method " + method->name() + ": a login failed: " + claims.error().message);
    if (claims.error().code != Errc::permission_denied) return tl::unexpected{claims.error()};
    return answer_with("Refused",
                       (is_jwt ? "unable to validate provided token: " : "OIDC login refused: ") +
                           claims.error().message);
}

}  // namespace drover::agent::login
