// /v1/acl/auth-method(s), /v1/acl/binding-rule(s), /v1/acl/oidc and /v1/acl/login.
#include "agent/api/json/acl.hpp"
#include "agent/api/json/login.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/rpc/login_calls.hpp"
#include "engine/acl/auth_method.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

// The response may have no row, because the row can be deleted right after a write.
void answer_login_row(Exchange& one, const schema::Response& response) {
    const schema::AclObjects& found = response.acl();
    if (!found.auth_methods().empty())
        return one.answer(auth_method_json(found.auth_methods(0)), &response);
    if (!found.binding_rules().empty())
        return one.answer(binding_rule_json(found.binding_rules(0)), &response);
    one.answer(JsonValue{}, &response);
}

// Nomad has no member "Warnings" here, so it is omitted if there are no warnings.
void answer_written_method(Exchange& one, const schema::Response& response) {
    if (response.acl().auth_methods().empty()) return answer_login_row(one, response);
    const schema::AclAuthMethod& method = response.acl().auth_methods(0);
    const std::string warnings = joined(acl::auth_method_warnings(method), "\n");
    JsonValue json = auth_method_json(method);
    if (!warnings.empty()) json.set("Warnings", warnings);
    one.answer(json, &response);
}

void answer_login_rows(Exchange& one, const schema::Response& response) {
    const auto& methods = response.acl().auth_methods();
    one.answer(methods.empty() ? json_list(response.acl().binding_rules(), binding_rule_stub_json)
                               : json_list(methods, auth_method_stub_json),
               &response);
}

// `name` comes from the path, and is empty if the path has none.
void write_auth_method(const ExchangePtr& exchange, const std::string& name) {
    auto body = exchange->body();
    if (!body) return;
    auto method = auth_method_from_json(std::move(*body));
    if (!method) return exchange->fail(400, "auth method 0 invalid: " + method.error().message);
    if (!name.empty() && method->name() != name)
        return exchange->fail(400, "ACL auth-method name does not match request path");
    auto request = exchange->envelope();
    *request->mutable_change_acl()->mutable_put_auth_method() = std::move(*method);
    exchange->ask(std::move(request), answer_written_method);
}

void delete_auth_method(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_auth_method(name);
    exchange->ask(std::move(request), answer_without_body);
}

void write_binding_rule(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::AclBindingRule& rule = *request->mutable_change_acl()->mutable_put_binding_rule();
    if (auto read = schema::from_json_value(*body, rule); !read)
        return exchange->fail(400, "binding rule 0 invalid: " + read.error().message);
    if (!id.empty() && rule.id().empty()) rule.set_id(raw_id(id).value_or(""));
    if (!id.empty() && raw_id(id) != rule.id())
        return exchange->fail(400, "ACL binding rule ID does not match request path");
    exchange->ask(std::move(request), answer_login_row);
}

void show_binding_rule(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_binding_rule(raw_id_or_nil(id));
    exchange->query(std::move(request), answer_login_row);
}

void delete_binding_rule(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_binding_rule(raw_id_or_nil(id));
    exchange->ask(std::move(request), answer_without_body);
}

void answer_login_call(Exchange& one, const schema::Response& response) {
    const JsonValue answer = schema::parse_json(response.host_answer()).value_or(JsonValue{});
    if (answer.find("AuthURL") != nullptr) return one.answer(answer);
    if (const JsonValue* why = answer.find("Refused"); why != nullptr && why->text() != nullptr)
        return one.fail(401, *why->text());
    const JsonValue* written = answer.find("Token");
    schema::AclToken token;
    if (written == nullptr || !schema::from_json_value(*written, token))
        return one.fail(500, "the server's answer to the login cannot be read");
    schema::Response indexed;
    indexed.set_index(token.modify_index());
    one.answer(token_json(token), &indexed);
}

void make_login_call(const ExchangePtr& exchange, const char* name) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    // Ignore the request's token, because a user who logs in often still sends an expired one.
    request->mutable_authentication()->clear_token();
    request->mutable_host_call()->set_name(name);
    request->mutable_host_call()->set_payload(schema::print_json(*body));
    exchange->ask(std::move(request), answer_login_call);
}

void log_in_with_jwt(const ExchangePtr& exchange) { make_login_call(exchange, login::jwt_call); }

void begin_oidc_login(const ExchangePtr& exchange) {
    make_login_call(exchange, login::auth_url_call);
}

void complete_oidc_login(const ExchangePtr& exchange) {
    make_login_call(exchange, login::complete_auth_call);
}

}  // namespace

Routes login_routes() {
    const Content method = object_of<schema::AclAuthMethod>("Hash MaxTokenTTL Config Warnings");
    const RouteBody method_body =
        replicated(large_body(object_of<schema::AclAuthMethod>("MaxTokenTTL Config")));
    const Content rule = object_of<schema::AclBindingRule>("Hash");
    const RouteBody rule_body = replicated(large_body(object_of<schema::AclBindingRule>()));
    const Content token = object_of<schema::AclToken>("Hash ExpirationTTL");
    return {
        {on_get, "/v1/acl/auth-methods",
         read_all<&schema::Query::mutable_list_auth_methods, answer_login_rows>, anyone,
         array_of<schema::AclAuthMethod>("Hash")},
        {on_write, "/v1/acl/auth-method", write_auth_method, "management", method, method_body},
        {on_get, "/v1/acl/auth-method/{name}",
         read_one<&schema::Query::mutable_auth_method, answer_login_row>, "management", method},
        {on_write, "/v1/acl/auth-method/{name}", write_auth_method, "management", method,
         method_body},
        {on_delete, "/v1/acl/auth-method/{name}", delete_auth_method, "management", no_content},
        {on_get, "/v1/acl/binding-rules",
         read_all<&schema::Query::mutable_list_binding_rules, answer_login_rows>, "management",
         array_of<schema::AclBindingRule>("Hash")},
        {on_write, "/v1/acl/binding-rule", write_binding_rule, "management", rule, rule_body},
        {on_get, "/v1/acl/binding-rule/{id}", show_binding_rule, "management", rule},
        {on_write, "/v1/acl/binding-rule/{id}", write_binding_rule, "management", rule, rule_body},
        {on_delete, "/v1/acl/binding-rule/{id}", delete_binding_rule, "management", no_content},
        {on_write, "/v1/acl/login", log_in_with_jwt, anyone, token, open_body()},
        {on_write, "/v1/acl/oidc/auth-url", begin_oidc_login, anyone, free_form, open_body()},
        {on_write, "/v1/acl/oidc/complete-auth", complete_oidc_login, anyone, token, open_body()},
    };
}

}  // namespace drover::agent
