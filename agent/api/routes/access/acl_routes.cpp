// Dispatches /v1/acl, and implements the routes of policies and roles.
#include "agent/api/routes/access/acl_routes.hpp"

#include <utility>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/json/acl.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

// ---- policies

void list_acl_policies(const ExchangePtr& exchange) {
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_acl_policies();
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return acl_stubs(response.acl().policies(), policy_stub_json);
    });
}

void list_own_acl_policies(const ExchangePtr& exchange) {
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->mutable_query()->mutable_own_acl_policies();
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(acl_stubs(response.acl().policies(), policy_stub_json), &response);
    });
}

void show_acl_policy(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    request->mutable_query()->set_acl_policy(name);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        if (response.acl().policies().empty()) return one.fail(404, "ACL policy not found");
        one.answer(policy_json(response.acl().policies(0)), &response);
    });
}

void write_acl_policy(const ExchangePtr& exchange, const std::string& name) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::AclPolicy& policy = *request->mutable_change_acl()->mutable_put_policy();
    if (auto read = schema::from_json_value(*body, policy); !read)
        return exchange->fail(400, "the policy cannot be read: " + read.error().message);
    if (policy.name() != name)
        return exchange->fail(400, "ACL policy name does not match request path");
    change_acl_quietly(exchange, std::move(request));
}

void route_acl_policy(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty() || rest[0].empty()) return exchange->fail(400, "Missing Policy Name");
    if (rest.size() != 1) return exchange->fail(404, "");
    const std::string& name = rest[0];
    if (name == "self") return list_own_acl_policies(exchange);
    if (exchange->is_get()) return show_acl_policy(exchange, name);
    if (exchange->is_write()) return write_acl_policy(exchange, name);
    if (!exchange->is_delete()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_policy(name);
    change_acl_quietly(exchange, std::move(request));
}

// ---- roles

// The response to a write has no role if another log entry deleted the role right afterwards.
void answer_acl_role(Exchange& one, const schema::Response& response) {
    if (response.acl().roles().empty()) return one.fail(404, "ACL role not found");
    one.answer(role_json(response.acl().roles(0)), &response);
}

void list_acl_roles(const ExchangePtr& exchange) {
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_acl_roles();
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return acl_stubs(response.acl().roles(), role_json);
    });
}

// `id` comes from the path, and is null if the path has none.
void write_acl_role(const ExchangePtr& exchange, const std::string* id) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::AclRole& role = *request->mutable_change_acl()->mutable_put_role();
    if (auto read = schema::from_json_value(*body, role); !read)
        return exchange->fail(400, "the role cannot be read: " + read.error().message);
    if (id != nullptr && raw_id(*id) != role.id())
        return exchange->fail(400, "ACL role ID does not match request path");
    exchange->ask(std::move(request), answer_acl_role);
}

void show_acl_role_by_name(const ExchangePtr& exchange, const Rest& rest) {
    if (!exchange->is_get()) return exchange->invalid_method();
    if (rest.size() != 2 || rest[0] != "name") return exchange->fail(400, "invalid URI");
    if (rest[1].empty()) return exchange->fail(400, "missing ACL role name");
    auto request = exchange->envelope();
    request->mutable_query()->set_acl_role_by_name(rest[1]);
    exchange->query(std::move(request), answer_acl_role);
}

// An id that is not a UUID is sent as one that matches no role, so that the servers still check the
// caller's permission first.
void route_acl_role(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty())
        return exchange->is_write() ? write_acl_role(exchange, nullptr)
                                    : exchange->invalid_method();
    if (rest.size() > 1) return show_acl_role_by_name(exchange, rest);
    const std::string& id = rest[0];
    if (id.empty()) return exchange->fail(400, "missing ACL role ID");
    if (exchange->is_write()) return write_acl_role(exchange, &id);
    auto request = exchange->envelope();
    if (exchange->is_get()) {
        request->mutable_query()->set_acl_role(raw_id(id).value_or(""));
        return exchange->query(std::move(request), answer_acl_role);
    }
    if (!exchange->is_delete()) return exchange->invalid_method();
    request->mutable_change_acl()->set_remove_role(raw_id(id).value_or(""));
    change_acl_quietly(exchange, std::move(request));
}

}  // namespace

void change_acl_quietly(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request) {
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer_empty(&response);
    });
}

void route_acl(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty()) return exchange->fail(404, "");
    const std::string& part = rest[0];
    Rest below{rest.begin() + 1, rest.end()};
    // A trailing slash counts as an empty id, so that a script with an unset variable does not
    // create a new object.
    if (exchange->request().path.ends_with('/')) below.emplace_back();
    if (part == "policy") return route_acl_policy(exchange, below);
    if (part == "role") return route_acl_role(exchange, below);
    if (part == "token") return route_acl_token(exchange, below);
    if (!below.empty()) return exchange->fail(404, "");
    if (part == "policies") return list_acl_policies(exchange);
    if (part == "roles") return list_acl_roles(exchange);
    if (part == "tokens") return route_acl_tokens(exchange);
    if (part == "bootstrap") return route_acl_bootstrap(exchange);
    exchange->fail(404, "");
}

}  // namespace drover::agent
