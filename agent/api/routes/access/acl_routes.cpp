// The routes of ACL policies and roles.
#include <utility>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/json/acl.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

// ---- policies

void list_acl_policies(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_acl_policies();
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return json_list(response.acl().policies(), policy_stub_json);
    });
}

void answer_own_acl_policies(Exchange& one, const schema::Response& response) {
    one.answer(json_list(response.acl().policies(), policy_stub_json), &response);
}

void answer_acl_policy(Exchange& one, const schema::Response& response) {
    if (response.acl().policies().empty()) return one.fail(404, "ACL policy not found");
    one.answer(policy_json(response.acl().policies(0)), &response);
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
    exchange->ask(std::move(request), answer_without_body);
}

void delete_acl_policy(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_policy(name);
    exchange->ask(std::move(request), answer_without_body);
}

// ---- roles

// The response to a write has no role if another log entry deleted the role right afterwards.
void answer_acl_role(Exchange& one, const schema::Response& response) {
    if (response.acl().roles().empty()) return one.fail(404, "ACL role not found");
    one.answer(role_json(response.acl().roles(0)), &response);
}

void list_acl_roles(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_acl_roles();
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return json_list(response.acl().roles(), role_json);
    });
}

// `id` comes from the path, and is empty if the path has none.
void write_acl_role(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::AclRole& role = *request->mutable_change_acl()->mutable_put_role();
    if (auto read = schema::from_json_value(*body, role); !read)
        return exchange->fail(400, "the role cannot be read: " + read.error().message);
    if (!id.empty() && raw_id(id) != role.id())
        return exchange->fail(400, "ACL role ID does not match request path");
    exchange->ask(std::move(request), answer_acl_role);
}

// An id that is not a UUID is sent as one that matches no role, so that the servers still check the
// caller's permission first.
void show_acl_role(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_acl_role(raw_id(id).value_or(""));
    exchange->query(std::move(request), answer_acl_role);
}

void delete_acl_role(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_change_acl()->set_remove_role(raw_id(id).value_or(""));
    exchange->ask(std::move(request), answer_without_body);
}

}  // namespace

Routes acl_routes() {
    const Content policies = array_of<schema::AclPolicy>("Hash");
    const Content role = object_of<schema::AclRole>("Hash");
    const RouteBody role_body = replicated(large_body(object_of<schema::AclRole>()));
    return {
        {on_get, "/v1/acl/policies", list_acl_policies, any_token, policies},
        {on_get, "/v1/acl/policy/self",
         read_all<&schema::Query::mutable_own_acl_policies, answer_own_acl_policies>, any_token,
         policies},
        {on_get, "/v1/acl/policy/{name}",
         read_one<&schema::Query::mutable_acl_policy, answer_acl_policy>, by_content,
         object_of<schema::AclPolicy>("Hash RulesJSON")},
        {on_write, "/v1/acl/policy/{name}", write_acl_policy, "management", no_content,
         replicated(large_body(object_of<schema::AclPolicy>()))},
        {on_delete, "/v1/acl/policy/{name}", delete_acl_policy, "management", no_content},
        {on_get, "/v1/acl/roles", list_acl_roles, any_token, array_of<schema::AclRole>("Hash")},
        {on_write, "/v1/acl/role", write_acl_role, "management", role, role_body},
        {on_get, "/v1/acl/role/{id}", show_acl_role, by_content, role},
        {on_write, "/v1/acl/role/{id}", write_acl_role, "management", role, role_body},
        {on_delete, "/v1/acl/role/{id}", delete_acl_role, "management", no_content},
        {on_get, "/v1/acl/role/name/{name}",
         read_one<&schema::Query::mutable_acl_role_by_name, answer_acl_role>, by_content, role},
    };
}

}  // namespace drover::agent
