// /v1/volumes and /v1/plugins, which list the objects of the type that a parameter names.
#include "agent/api/routes/volume_routes.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Without a type, a list is empty. A blocking query must still block, or a watcher would poll in a
// tight loop. So the query waits on the namespaces, which any valid token may list and which rarely
// change.
void list_nothing(const ExchangePtr& exchange) {
    for (const char* name : {"plugin_id", "node_id", "node_pool", "filter"})
        (void)exchange->parameter(name);  // filters have no effect on an empty list
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_namespaces();
    request->mutable_query()->set_filter(R"(Name == "")");
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(JsonValue::Array{}, &response);
    });
}

void list_volumes(const ExchangePtr& exchange) {
    const std::string type = exchange->text("type");
    if (!type.empty() && type != "csi" && type != "host") return exchange->fail(404, "");
    if (type == "csi") return list_csi_volumes(exchange);
    type == "host" ? list_host_volumes(exchange) : list_nothing(exchange);
}

// An unknown type is reported before a wrong method, so this function gets every method.
void list_plugins(const ExchangePtr& exchange) {
    const std::string type = exchange->text("type");
    if (!type.empty() && type != "csi") return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    type.empty() ? list_nothing(exchange) : list_csi_plugins(exchange);
}

}  // namespace

Routes volume_routes() {
    return {
        {on_get, "/v1/volumes", list_volumes, by_content},
        {on_get, "/v1/plugins", list_plugins, any_token, array_of<schema::CsiPlugin>()},
        {on_any, "/v1/plugins", list_plugins},
    };
}

}  // namespace drover::agent
