// /v1/acl/bootstrap, /v1/acl/tokens and /v1/acl/token: tokens, and one-time tokens.
#include <optional>
#include <utility>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/json/acl.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

// The response to a write has no token if another log entry deleted the token right afterwards.
void answer_acl_token(Exchange& one, const schema::Response& response) {
    if (response.acl().tokens().empty()) return one.fail(404, "ACL token not found");
    one.answer(token_json(response.acl().tokens(0)), &response);
}

// Returns a string member of the body, or "" if it is absent. Returns nullopt after sending an
// error response.
std::optional<std::string> secret_in_body(const ExchangePtr& exchange, const std::string& name) {
    const auto body = exchange->body();
    if (!body) return std::nullopt;
    const JsonValue* const member = member_of(*body, name);
    if (member != nullptr && member->text() != nullptr) return *member->text();
    if (member == nullptr && (body->object() != nullptr || body->is_null())) return std::string{};
    exchange->fail(400, "failed to decode request body: write {\"" + name + "\": \"UUID\"}");
    return std::nullopt;
}

// Clients of Nomad 1.10.1 and later recognise a cluster without ACLs by this token. Older web UIs
// treat it as a real token, and hide every button unless it is a management token.
JsonValue acls_disabled_token() {
    schema::AclToken token;
    token.set_name("ACLs disabled token");
    token.set_type("management");
    JsonValue json = token_json(token);
    json.set("AccessorID", "acls-disabled");
    json.set("Hash", {});
    return json;
}

void show_own_acl_token(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_own_acl_token();
    if (exchange->backend().config().security.acl.enabled)
        return exchange->query(std::move(request), answer_acl_token);
    // Ask the servers anyway, because they may have ACLs enabled although this agent does not.
    (void)exchange->backend().ask(std::move(request), [exchange](const server::ResponsePtr& reply) {
        if (!reply->has_failure()) return answer_acl_token(*exchange, *reply);
        if (reply->failure().message() != "ACL support disabled") return exchange->fail(*reply);
        exchange->answer(acls_disabled_token(), reply.get());
    });
}

// Returns why the new token is invalid, or "" if it is valid.
std::string new_token_error(const schema::AclToken& token) {
    if (!token.secret_id().empty())
        return "token 0 invalid: the servers choose the secret of a new token; leave SecretID out";
    if (token.expiration_time() != 0 && token.expiration_ttl() != 0)
        return "token 0 invalid: it has both ExpirationTime and ExpirationTTL; leave one out";
    return {};
}

// `accessor` comes from the path, and is empty if the path has none.
void write_acl_token(const ExchangePtr& exchange, const std::string& accessor) {
    auto body = exchange->body();
    if (!body) return;
    auto token = token_from_json(std::move(*body));
    if (!token) return exchange->fail(400, "the token cannot be read: " + token.error().message);
    if (!accessor.empty() && raw_id(accessor) != token->accessor_id())
        return exchange->fail(400, "ACL token accessor does not match request path");
    if (token->accessor_id().empty()) {
        if (const std::string flaw = new_token_error(*token); !flaw.empty())
            return exchange->fail(400, flaw);
    }
    auto request = exchange->envelope();
    *request->mutable_change_acl()->mutable_put_token() = std::move(*token);
    exchange->ask(std::move(request), answer_acl_token);
}

void delete_acl_token(const ExchangePtr& exchange, const std::string& accessor) {
    const auto id = raw_id(accessor);
    if (!id) {
        return exchange->require("management", [accessor](Exchange& one) {
            one.fail(400, "Cannot delete nonexistent tokens: " + clean_text(accessor, 80));
        });
    }
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_token(*id);
    exchange->ask(std::move(request), answer_without_body);
}

void make_one_time_token(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_change_acl()->mutable_put_one_time_token();
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        const auto& created = response.acl().one_time_tokens();
        if (created.empty()) return one.fail(409, "a later one-time token has replaced this one");
        one.answer(JsonValue::Object{{"OneTimeToken",
                                      schema::to_json_value(created[0], {.redact = false})},
                                     {"Index", response.index()}},
                   &response);
    });
}

void exchange_one_time_token(const ExchangePtr& exchange) {
    const auto secret = secret_in_body(exchange, "OneTimeSecretID");
    if (!secret) return;
    auto request = exchange->envelope();
    request->mutable_change_acl()->mutable_exchange_one_time_token()->set_one_time_secret_id(
        *secret);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        if (response.acl().tokens().empty()) return one.fail(403, "Permission denied");
        one.answer(JsonValue::Object{{"Token", token_json(response.acl().tokens(0))},
                                     {"Index", response.index()}},
                   &response);
    });
}

void bootstrap_acls(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    schema::AclToken& token = *request->mutable_change_acl()->mutable_bootstrap()->mutable_token();
    if (!exchange->request().body.empty()) {
        const auto secret = secret_in_body(exchange, "BootstrapSecret");
        if (!secret) return;
        token.set_secret_id(*secret);
    }
    exchange->ask(std::move(request), answer_acl_token);
}

void list_acl_tokens(const ExchangePtr& exchange) {
    const auto only_global = exchange->truth("global");
    if (!only_global) return;
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_acl_tokens()->set_only_global(*only_global);
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return json_list(response.acl().tokens(), token_stub_json);
    });
}

void show_acl_token(const ExchangePtr& exchange, const std::string& accessor) {
    auto request = exchange->envelope();
    request->mutable_query()->set_acl_token(raw_id(accessor).value_or(""));
    exchange->query(std::move(request), answer_acl_token);
}

}  // namespace

Routes acl_token_routes() {
    const Content token = object_of<schema::AclToken>("Hash ExpirationTTL");
    const RouteBody token_body = replicated(large_body(token));
    return {
        {on_write, "/v1/acl/bootstrap", bootstrap_acls, anyone, token, open_body()},
        {on_get, "/v1/acl/tokens", list_acl_tokens, "management",
         array_of<schema::AclToken>("Hash")},
        {on_write, "/v1/acl/token", write_acl_token, "management", token, token_body},
        {on_get, "/v1/acl/token/{accessor}", show_acl_token, by_content, token},
        {on_write, "/v1/acl/token/{accessor}", write_acl_token, "management", token, token_body},
        {on_delete, "/v1/acl/token/{accessor}", delete_acl_token, "management", no_content},
        {on_get, "/v1/acl/token/self", show_own_acl_token, any_token, token},
        {on_write, "/v1/acl/token/onetime", make_one_time_token, any_token,
         in_member("OneTimeToken", object_of<schema::OneTimeToken>()),
         replicated(small_body(no_content))},
        {on_write, "/v1/acl/token/onetime/exchange", exchange_one_time_token, anyone,
         in_member("Token", token), open_body()},
    };
}

}  // namespace drover::agent
