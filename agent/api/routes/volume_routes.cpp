// Dispatches the routes of volumes and plugins.
#include "agent/api/routes/csi_routes.hpp"
#include "agent/api/routes/host_volume_routes.hpp"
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

}  // namespace

void route_volumes(const ExchangePtr& exchange, const Rest& rest) {
    const std::string what = rest.empty() ? "" : rest[0];
    if (what == "claim" && rest.size() == 2) {
        if (!exchange->is_delete()) return exchange->invalid_method();
        return delete_volume_claim(exchange, rest[1]);
    }
    if (rest.size() > 1) return exchange->fail(404, "");
    if (what == "claims")
        return exchange->is_get() ? list_volume_claims(exchange) : exchange->invalid_method();
    if (!what.empty() && what != "external" && what != "snapshot") return exchange->fail(404, "");
    if (what == "snapshot") return route_csi_snapshots(exchange);
    if (what.empty() && exchange->is_write()) return route_csi_volume(exchange, "", "");
    if (!exchange->is_get()) return exchange->invalid_method();
    if (what == "external") return list_external_volumes(exchange);
    const std::string type = exchange->text("type");
    if (!type.empty() && type != "csi" && type != "host") return exchange->fail(404, "");
    if (type == "csi") return list_csi_volumes(exchange);
    type == "host" ? list_host_volumes(exchange) : list_nothing(exchange);
}

void route_volume(const ExchangePtr& exchange, const Rest& rest) {
    if ((rest.size() == 2 || rest.size() == 3) && rest[0] == "csi")
        return route_csi_volume(exchange, rest[1], rest.size() == 3 ? rest[2] : "");
    if (rest.size() >= 2 && rest[0] == "host") return route_host_volume(exchange, rest[1]);
    exchange->fail(404, "");
}

void route_plugins(const ExchangePtr& exchange, const Rest& rest) {
    const std::string type = exchange->text("type");
    if (!rest.empty() || (!type.empty() && type != "csi")) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    type.empty() ? list_nothing(exchange) : list_csi_plugins(exchange);
}

void route_plugin(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.size() < 2 || rest[0] != "csi") return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    show_csi_plugin(exchange, rest[1]);
}

}  // namespace drover::agent
