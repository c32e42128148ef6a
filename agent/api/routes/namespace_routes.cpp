// /v1/namespaces and /v1/namespace/:name.
#include "agent/api/json/acl.hpp"
#include "agent/api/json/known_keys.hpp"
#include "agent/api/json/namespaces.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

JsonValue namespace_json(schema::Namespace row) {
    JsonValue json = namespace_to_json(row);
    // The hash is the same in all regions, but the indexes are not.
    row.clear_create_index();
    row.clear_modify_index();
    json.set("Hash", acl_hash({row.SerializeAsString()}));
    return json;
}

void answer_namespace(Exchange& one, const schema::Response& response) {
    one.answer(namespace_json(response.namespace_()), &response);
}

std::string ignored_namespace_fields(const JsonValue& body) {
    std::string ignored;
    for (const char* key : {"RequiredExtraClaims", "OptionalExtraClaims"}) {
        if (const JsonValue* const value = body.find(key); value != nullptr && !value->is_null())
            ignored.append(ignored.empty() ? "" : ", ").append(key);
    }
    return ignored;
}

// A misspelt key would silently allow what the rule is meant to forbid.
Result<void> check_rule_keys(const JsonValue& body) {
    if (body.object() == nullptr) return {};
    for (const auto& [key, value] : *body.object()) {
        const schema::FieldPlan* const plan =
            schema::plan_of(*schema::Namespace::descriptor()).find(key);
        if (plan == nullptr ||
            plan->field->message_type() != schema::NamespaceClusters::descriptor())
            continue;
        if (auto known = check_json_keys(value, *plan->field->message_type(), key + "."); !known)
            return known;
    }
    return {};
}

// `name` is that of the path, where it has one.
void write_namespace(const ExchangePtr& exchange, const std::string& name) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::Namespace& wanted = *request->mutable_upsert_namespace();
    if (auto read = namespace_from_json(*body, wanted); !read) {
        return exchange->fail(400, "the namespace cannot be read: " + read.error().message);
    }
    if (auto known = check_rule_keys(*body); !known)
        return exchange->fail(400, "the namespace cannot be read: " + known.error().message);
    if (!name.empty() && wanted.name() != name) {
        return exchange->fail(400, "Namespace name does not match request path");
    }
    if (const std::string ignored = ignored_namespace_fields(*body); !ignored.empty())
        exchange->warn("these fields have no effect, and are not stored: " + ignored);
    exchange->ask(std::move(request), answer_without_body);
}

void answer_namespaces(Exchange& one, const schema::Response& response) {
    one.answer(json_list(response.namespaces().namespaces(), namespace_json), &response);
}

}  // namespace

Routes namespace_routes() {
    const RouteBody body = replicated(large_body(object_of<schema::Namespace>()));
    return {
        {on_get, "/v1/namespaces",
         read_all<&schema::Query::mutable_list_namespaces, answer_namespaces>, any_token,
         array_of<schema::Namespace>("Hash")},
        {on_write, "/v1/namespace", write_namespace, "management", no_content, body},
        {on_get, "/v1/namespace/{name}",
         read_one<&schema::Query::mutable_namespace_, answer_namespace>, by_content,
         object_of<schema::Namespace>("Hash")},
        {on_write, "/v1/namespace/{name}", write_namespace, "management", no_content, body},
        {on_delete, "/v1/namespace/{name}", write_one<&schema::Request::mutable_delete_namespace>,
         "management", no_content},
    };
}

}  // namespace drover::agent
