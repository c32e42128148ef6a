// /v1/acl/auth-method(s), /v1/acl/binding-rule(s), /v1/acl/oidc and /v1/acl/login.
#include "agent/api/json/acl.hpp"
#include "agent/api/json/login.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/rpc/login_calls.hpp"
#include "engine/acl/auth_method.hpp"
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
    std::string warnings;
    for (const std::string& warning : acl::auth_method_warnings(method))
        warnings += (warnings.empty() ? "" : "\n") + warning;
    JsonValue json = auth_method_json(method);
    if (!warnings.empty()) json.set("Warnings", warnings);
    one.answer(json, &response);
}

void answer_login_rows(Exchange& one, const schema::Response& response) {
    JsonValue::Array list;
    for (const auto& row : response.acl().auth_methods())
        list.push_back(auth_method_stub_json(row));
    for (const auto& row : response.acl().binding_rules())
        list.push_back(binding_rule_stub_json(row));
    one.answer(std::move(list), &response);
}

void answer_login_row_deleted(Exchange& one, const schema::Response& response) {
    one.answer_empty(&response);
}

// `name` comes from the path, and is null if the path has none.
void write_auth_method(const ExchangePtr& exchange, const std::string* name) {
    auto body = exchange->body();
    if (!body) return;
    auto method = auth_method_from_json(std::move(*body));
    if (!method) return exchange->fail(400, "auth method 0 invalid: " + method.error().message);
    if (name != nullptr && method->name() != *name)
        return exchange->fail(400, "ACL auth-method name does not match request path");
    auto request = exchange->envelope();
    *request->mutable_change_acl()->mutable_put_auth_method() = std::move(*method);
    exchange->ask(std::move(request), answer_written_method);
}

void route_auth_method(const ExchangePtr& exchange, const std::string* name) {
    if (exchange->is_write()) return write_auth_method(exchange, name);
    if (name == nullptr) return exchange->invalid_method();
    auto request = exchange->envelope();
    if (exchange->is_get()) {
        request->mutable_query()->set_auth_method(*name);
        return exchange->query(std::move(request), answer_login_row);
    }
    if (!exchange->is_delete()) return exchange->invalid_method();
    request->mutable_change_acl()->set_remove_auth_method(*name);
    exchange->ask(std::move(request), answer_login_row_deleted);
}

void write_binding_rule(const ExchangePtr& exchange, const std::string* id) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::AclBindingRule& rule = *request->mutable_change_acl()->mutable_put_binding_rule();
    if (auto read = schema::from_json_value(*body, rule); !read)
        return exchange->fail(400, "binding rule 0 invalid: " + read.error().message);
    if (id != nullptr && rule.id().empty()) rule.set_id(raw_id(*id).value_or(""));
    if (id != nullptr && raw_id(*id) != rule.id())
        return exchange->fail(400, "ACL binding rule ID does not match request path");
    exchange->ask(std::move(request), answer_login_row);
}

void route_binding_rule(const ExchangePtr& exchange, const std::string* id) {
    if (exchange->is_write()) return write_binding_rule(exchange, id);
    if (id == nullptr) return exchange->invalid_method();
    // An invalid id is sent as all zeros, which matches no rule, so that the servers still check
    // the caller's permission first.
    const std::string raw = raw_id(*id).value_or(std::string(16, '\0'));
    auto request = exchange->envelope();
    if (exchange->is_get()) {
        request->mutable_query()->set_binding_rule(raw);
        return exchange->query(std::move(request), answer_login_row);
    }
    if (!exchange->is_delete()) return exchange->invalid_method();
    request->mutable_change_acl()->set_remove_binding_rule(raw);
    exchange->ask(std::move(request), answer_login_row_deleted);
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
    if (!exchange->is_write()) return exchange->invalid_method();
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    // Ignore the request's token, because a user who logs in often still sends an expired one.
    request->mutable_authentication()->clear_token();
    request->mutable_host_call()->set_name(name);
    request->mutable_host_call()->set_payload(schema::print_json(*body));
    exchange->ask(std::move(request), answer_login_call);
}

}  // namespace

void route_login(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty() || rest.size() > 2) return exchange->fail(404, "");
    const std::string* const below = rest.size() == 2 ? &rest[1] : nullptr;
    // A trailing slash counts as an empty id, so that a script with an unset variable does not
    // create a new object.
    if (below == nullptr && exchange->request().path.ends_with('/')) {
        if (rest[0] == "auth-method") return exchange->fail(400, "missing ACL auth-method name");
        if (rest[0] == "binding-rule") return exchange->fail(400, "missing ACL binding rule ID");
    }
    if (rest[0] == "auth-method") return route_auth_method(exchange, below);
    if (rest[0] == "binding-rule") return route_binding_rule(exchange, below);
    const std::string path = below == nullptr ? rest[0] : rest[0] + '/' + *below;
    if (path == "login") return make_login_call(exchange, login::jwt_call);
    if (path == "oidc/auth-url") return make_login_call(exchange, login::auth_url_call);
    if (path == "oidc/complete-auth") return make_login_call(exchange, login::complete_auth_call);
    if (path != "auth-methods" && path != "binding-rules") return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    if (path == "auth-methods") {
        request->mutable_query()->mutable_list_auth_methods();
    } else {
        request->mutable_query()->mutable_list_binding_rules();
    }
    exchange->query(std::move(request), answer_login_rows);
}

}  // namespace drover::agent
