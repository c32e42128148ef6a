// /v1/node/pools and /v1/node/pool/:name: pools, what is in them and who uses them.
#include "agent/api/json/acl.hpp"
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

void list_pools(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_node_pools();
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue::Array list;
        for (const auto& pool : response.node_pools().pools()) {
            list.push_back(pool_json(pool));
        }
        one.answer(std::move(list), &response);
    });
}

void show_pool(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    request->mutable_query()->set_node_pool(name);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(pool_json(response.node_pool()), &response);
    });
}

void answer_written(Exchange& one, const schema::Response& response) {
    one.answer_empty(&response);
}

// `name` is that of the path, where it has one.
void write_pool(const ExchangePtr& exchange, const std::string* name) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    schema::NodePool& pool = *request->mutable_upsert_node_pool();
    if (auto read = schema::from_json_value(*body, pool); !read) {
        return exchange->fail(400, "the node pool cannot be read: " + read.error().message);
    }
    if (name != nullptr && pool.name() != *name) {
        return exchange->fail(400, "Node pool name does not match request path");
    }
    exchange->ask(std::move(request), answer_written);
}

void delete_pool(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    request->set_delete_node_pool(name);
    exchange->ask(std::move(request), answer_written);
}

void list_below(const ExchangePtr& exchange, const std::string& name, const std::string& what) {
    if (!exchange->is_get()) return exchange->invalid_method();
    if (!exchange->text("prefix").empty()) {
        return exchange->fail(400, "prefix argument not allowed");
    }
    auto request = exchange->envelope();
    if (what == "nodes") {
        request->mutable_query()->set_node_pool_nodes(name);
        return query_nodes(exchange, std::move(request));
    }
    request->mutable_query()->set_node_pool_jobs(name);
    query_jobs(exchange, std::move(request));
}

}  // namespace

void route_node_pools(const ExchangePtr& exchange) {
    if (exchange->is_get()) return list_pools(exchange);
    if (exchange->is_write()) return write_pool(exchange, nullptr);
    exchange->invalid_method();
}

void route_node_pool(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.empty() || rest[0].empty()) return exchange->fail(400, "Missing node pool name");
    const std::string& name = rest[0];
    if (rest.size() == 2 && (rest[1] == "nodes" || rest[1] == "jobs")) {
        return list_below(exchange, name, rest[1]);
    }
    if (rest.size() != 1) return exchange->fail(404, "");
    if (exchange->is_get()) return show_pool(exchange, name);
    if (exchange->is_write()) return write_pool(exchange, &name);
    if (exchange->is_delete()) return delete_pool(exchange, name);
    exchange->invalid_method();
}

}  // namespace drover::agent
