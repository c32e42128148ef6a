#include "agent/api/routing/openapi.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "agent/api/json/message_schemas.hpp"
#include "agent/api/routing/path_pattern.hpp"
#include "engine/base/release.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr const char* openapi_introduction =
    "Drover's HTTP API, generated from its route table and its schema. `x-drover-right` names the "
    "ACL permission that an operation needs; some requests need further ones. "
    "`x-drover-body-bytes-max` is the limit of a request body. Only the query parameters that "
    "routes share are listed, and a Warning header names any that had no effect. In a request, "
    "names of members may have any letter case, and most routes ignore unknown members. Durations "
    "are integers of nanoseconds.";

constexpr std::array described_methods{std::pair{on_get, "get"}, std::pair{on_put, "put"},
                                       std::pair{on_post, "post"}, std::pair{on_delete, "delete"}};

// A query parameter or a response header that the Exchange handles for all routes.
struct SharedField {
    MethodSet methods;
    const char* name;
    const char* type;
    const char* description;
};

constexpr std::array<SharedField, 12> shared_parameters{{
    {on_any, "namespace", "string", "`*` lists all namespaces that the token may read."},
    {on_any, "region", "string", "The region that answers. The default is the agent's."},
    {on_any, "pretty", "boolean", "Indents the JSON."},
    {on_get, "index", "integer", "The read blocks until its index is above this one."},
    {on_get, "wait", "string", "The longest time to block, such as `30s`. The limit is `5m`."},
    {on_get, "stale", "boolean", "Any server may answer from its own state."},
    {on_get, "consistent", "boolean", "Asks by name for the default, a linearizable read."},
    {on_get, "prefix", "string", "A list holds only the objects whose ID begins with this."},
    {on_get, "filter", "string", "A list holds only the objects that match this expression."},
    {on_get, "per_page", "integer", "The largest number of objects on one page of a list."},
    {on_get, "next_token", "string", "The X-Nomad-NextToken of the previous page."},
    {on_get, "reverse", "boolean", "Reverses the order of a list."},
}};

constexpr std::array<SharedField, 5> shared_headers{{
    {on_any, "X-Nomad-Index", "integer", "The index of the state that was read or written."},
    {on_any, "Warning", "string", "Names a part of the request that had no effect."},
    {on_get, "X-Nomad-KnownLeader", "boolean", "Whether the answering server knows a leader."},
    {on_get, "X-Nomad-LastContact", "integer", "Milliseconds since it heard from the leader."},
    {on_get, "X-Nomad-NextToken", "string", "The `next_token` of the next page, if there is one."},
}};

// A braced list with one pair could also be read as a list of two values.
JsonValue with_member(std::string_view name, JsonValue value) {
    JsonValue json = JsonValue::Object{};
    json.set(name, std::move(value));
    return json;
}

JsonValue component_reference(const std::string& section, const char* name) {
    return with_member("$ref", "#/components/" + section + "/" + name);
}

JsonValue described_field(const char* type, const char* description) {
    return JsonValue::Object{{"description", description}, {"schema", with_member("type", type)}};
}

// ---- operations

JsonValue content_json(const Content& content, MessageSchemas& schemas) {
    if (content.format == Content::Format::bytes) {
        const JsonValue::Object bytes{{"type", "string"}, {"format", "binary"}};
        return with_member("*/*", with_member("schema", bytes));
    }
    JsonValue json = content.message == nullptr
                         ? free_form_schema()
                         : schemas.schema_of(*content.message, content.by_hand);
    if (content.is_array) json = JsonValue::Object{{"type", "array"}, {"items", json}};
    if (!content.member.empty()) {
        json = JsonValue::Object{{"type", "object"},
                                 {"properties", with_member(content.member, json)},
                                 {"additionalProperties", free_form_schema()}};
    }
    return with_member("application/json", with_member("schema", std::move(json)));
}

JsonValue parameters_json(const PathPattern& pattern, MethodSet method) {
    JsonValue::Array parameters;
    for (const PathPattern::Part& part : pattern.parts()) {
        if (part.kind == PathPattern::Kind::word) continue;
        JsonValue type = with_member("type", "string");
        if (part.is_uuid) type.set("format", "uuid");
        if (part.kind == PathPattern::Kind::many) type.set("description", "May contain slashes");
        parameters.emplace_back(JsonValue::Object{{"name", std::string{part.name}},
                                                  {"in", "path"},
                                                  {"required", true},
                                                  {"schema", std::move(type)}});
    }
    for (const SharedField& one : shared_parameters) {
        if ((one.methods & method) != 0)
            parameters.push_back(component_reference("parameters", one.name));
    }
    return parameters;
}

JsonValue responses_json(const Content& content, MethodSet method, MessageSchemas& schemas) {
    JsonValue::Object headers;
    for (const SharedField& one : shared_headers) {
        if ((one.methods & method) != 0)
            headers.emplace_back(one.name, component_reference("headers", one.name));
    }
    JsonValue success = JsonValue::Object{{"description", "Success"}, {"headers", headers}};
    if (content.format != Content::Format::none)
        success.set("content", content_json(content, schemas));
    return JsonValue::Object{{"2XX", std::move(success)},
                             {"default", component_reference("responses", "Error")}};
}

JsonValue operation_json(const Route& route, MethodSet method, MessageSchemas& schemas) {
    JsonValue json =
        JsonValue::Object{{"x-drover-right", std::string{route.right}},
                          {"parameters", parameters_json(PathPattern{route.pattern}, method)},
                          {"responses", responses_json(route.response, method, schemas)}};
    if (route.right == anyone) json.set("security", JsonValue::Array{});
    if (method == on_get || route.body.content.format == Content::Format::none) return json;
    json.set("x-drover-body-bytes-max", std::uint64_t{route.body.bytes_max});
    json.set("requestBody", with_member("content", content_json(route.body.content, schemas)));
    return json;
}

// Returns "/v1/job/{id}/plan" for the pattern "/v1/job/{id+}/plan".
std::string path_template(const PathPattern& pattern) {
    std::string path;
    for (const PathPattern::Part& part : pattern.parts()) {
        const std::string name{part.name};
        path += part.kind == PathPattern::Kind::word ? "/" + name : "/{" + name + "}";
    }
    return path;
}

// Returns "put_v1_job_id_plan" for that path. Generators of clients name their functions by it.
std::string operation_id(const std::string& method, const std::string& path) {
    std::string id = method + path;
    std::erase_if(id, [](char c) { return c == '{' || c == '}' || c == '.'; });
    std::ranges::replace_if(id, [](char c) { return c == '/' || c == '-'; }, '_');
    return id;
}

JsonValue paths_json(const Routes& routes, MessageSchemas& schemas) {
    std::map<std::string, JsonValue::Object> paths;
    for (const Route& route : routes) {
        if (!route.is_endpoint()) continue;
        const std::string path = path_template(PathPattern{route.pattern});
        for (const auto& [method, name] : described_methods) {
            if ((route.methods & method) == 0) continue;
            JsonValue operation = operation_json(route, method, schemas);
            operation.set("operationId", operation_id(name, path));
            paths[path].emplace_back(name, std::move(operation));
        }
    }
    return JsonValue::Object(paths.begin(), paths.end());
}

// ---- what the operations share

JsonValue error_response() {
    const JsonValue text = with_member("schema", with_member("type", "string"));
    const JsonValue denied = described_field("string", "The permission that the token lacks.");
    return JsonValue::Object{{"description", "An error, with its reason as text"},
                             {"headers", with_member(denied_header, denied)},
                             {"content", with_member("text/plain", text)}};
}

JsonValue components_json(const MessageSchemas& schemas) {
    JsonValue::Object parameters;
    for (const SharedField& one : shared_parameters) {
        JsonValue json = described_field(one.type, one.description);
        json.set("name", one.name);
        json.set("in", "query");
        parameters.emplace_back(one.name, std::move(json));
    }
    JsonValue::Object headers;
    for (const SharedField& one : shared_headers)
        headers.emplace_back(one.name, described_field(one.type, one.description));
    const JsonValue::Object token{{"type", "apiKey"}, {"in", "header"}, {"name", "X-Nomad-Token"}};
    const JsonValue::Object bearer{{"type", "http"}, {"scheme", "bearer"}};
    return JsonValue::Object{
        {"securitySchemes", JsonValue::Object{{"token", token}, {"bearer", bearer}}},
        {"parameters", std::move(parameters)},
        {"headers", std::move(headers)},
        {"responses", with_member("Error", error_response())},
        {"schemas", schemas.components()}};
}

}  // namespace

JsonValue openapi_description(const Routes& routes) {
    MessageSchemas schemas;
    JsonValue paths = paths_json(routes, schemas);  // collects the schemas for the components
    return JsonValue::Object{
        {"openapi", "3.0.3"},
        {"info", JsonValue::Object{{"title", "Drover"},
                                   {"version", std::string{own_release}},
                                   {"description", openapi_introduction}}},
        {"security", JsonValue::Array{with_member("token", JsonValue::Array{}),
                                      with_member("bearer", JsonValue::Array{})}},
        {"paths", std::move(paths)},
        {"components", components_json(schemas)}};
}

}  // namespace drover::agent
