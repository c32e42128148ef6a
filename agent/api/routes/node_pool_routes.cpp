// /v1/node/pools and /v1/node/pool/:name: pools, what is in them and who uses them.
#include "agent/api/json/acl.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

JsonValue pool_json(schema::NodePool pool) {
    JsonValue json = schema::to_json_value(pool);
    json.set("NodeIdentityTTL", pool.node_identity_ttl());
    // The hash is the same in all regions, but the indexes are not.
    pool.clear_create_index();
    pool.clear_modify_index();
    json.set("Hash", acl_hash({pool.SerializeAsString()}));
    return json;
}

void answer_pools(Exchange& one, const schema::Response& response) {
    one.answer(json_list(response.node_pools().pools(), pool_json), &response);
}

void answer_pool(Exchange& one, const schema::Response& response) {
    one.answer(pool_json(response.node_pool()), &response);
}

// `name` is that of the path, where it has one.
void write_pool(const ExchangePtr& exchange, const std::string& name) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::NodePool& pool = *request->mutable_upsert_node_pool();
    if (auto read = schema::from_json_value(*body, pool); !read) {
        return exchange->fail(400, "the node pool cannot be read: " + read.error().message);
    }
    if (!name.empty() && pool.name() != name) {
        return exchange->fail(400, "Node pool name does not match request path");
    }
    exchange->ask(std::move(request), answer_without_body);
}

// False: answered.
bool has_no_prefix(const Exchange& exchange) {
    if (exchange.text("prefix").empty()) return true;
    exchange.fail(400, "prefix argument not allowed");
    return false;
}

void list_pool_nodes(const ExchangePtr& exchange, const std::string& name) {
    if (!has_no_prefix(*exchange)) return;
    auto request = exchange->envelope();
    request->mutable_query()->set_node_pool_nodes(name);
    query_nodes(exchange, std::move(request));
}

void list_pool_jobs(const ExchangePtr& exchange, const std::string& name) {
    if (!has_no_prefix(*exchange)) return;
    auto request = exchange->envelope();
    request->mutable_query()->set_node_pool_jobs(name);
    query_jobs(exchange, std::move(request));
}

}  // namespace

Routes node_pool_routes() {
    const RouteBody body = replicated(small_body(object_of<schema::NodePool>()));
    return {
        {on_get, "/v1/node/pools", read_all<&schema::Query::mutable_list_node_pools, answer_pools>,
         any_token, array_of<schema::NodePool>("Hash NodeIdentityTTL")},
        {on_write, "/v1/node/pools", write_pool, "node_pool:write", no_content, body},
        {on_get, "/v1/node/pool/{name}", read_one<&schema::Query::mutable_node_pool, answer_pool>,
         "node_pool:read", object_of<schema::NodePool>("Hash NodeIdentityTTL")},
        {on_write, "/v1/node/pool/{name}", write_pool, "node_pool:write", no_content, body},
        {on_delete, "/v1/node/pool/{name}", write_one<&schema::Request::mutable_delete_node_pool>,
         "node_pool:delete", no_content},
        {on_get, "/v1/node/pool/{name}/nodes", list_pool_nodes, "node_pool:read"},
        {on_get, "/v1/node/pool/{name}/jobs", list_pool_jobs, "node_pool:read"},
    };
}

}  // namespace drover::agent
