// Dispatches the routes of volumes and plugins. Drover has no CSI, so those reads respond as an
// empty cluster would, and those writes are rejected.
#include "agent/api/routes/host_volume_routes.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr const char* without_csi =
    "Drover does not support CSI volumes or snapshots: constrain the job to the nodes that have "
    "the data";

// Checks the permission first, so that an unauthorised caller gets a 403 as on every other route.
void refuse_if_allowed(const ExchangePtr& exchange, const char* need, unsigned status,
                       std::string text) {
    exchange->require(need,
                      [status, text = std::move(text)](Exchange& one) { one.fail(status, text); });
}

// Responds with an empty list. A blocking query must still block, or a watcher would poll in a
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

void route_csi_volume(const ExchangePtr& exchange, const Rest& rest) {
    if (exchange->is_write())
        return refuse_if_allowed(exchange, "csi-write-volume", 501, without_csi);
    if (exchange->is_get())
        return refuse_if_allowed(exchange, "csi-read-volume", 404, "volume not found");
    if (!exchange->is_delete()) return exchange->invalid_method();
    if (rest.size() == 3 && rest[2] == "detach" && exchange->text("node").empty())
        return exchange->fail(400, "detach requires node ID");
    refuse_if_allowed(exchange, "csi-write-volume", 404, "volume not found");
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
    const bool changes = (exchange->is_write() && what != "external") ||
                         (exchange->is_delete() && what == "snapshot");
    if (changes) return refuse_if_allowed(exchange, "csi-write-volume", 501, without_csi);
    if (!exchange->is_get()) return exchange->invalid_method();
    if (!what.empty()) return refuse_if_allowed(exchange, "csi-list-volume", 500, "no such plugin");
    const std::string type = exchange->text("type");
    if (!type.empty() && type != "csi" && type != "host") return exchange->fail(404, "");
    type == "host" ? list_host_volumes(exchange) : list_nothing(exchange);
}

void route_volume(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.size() >= 2 && rest[0] == "csi") return route_csi_volume(exchange, rest);
    if (rest.size() >= 2 && rest[0] == "host") return route_host_volume(exchange, rest[1]);
    exchange->fail(404, "");
}

void route_plugins(const ExchangePtr& exchange, const Rest& rest) {
    const std::string type = exchange->text("type");
    if (!rest.empty() || (!type.empty() && type != "csi")) return exchange->fail(404, "");
    exchange->is_get() ? list_nothing(exchange) : exchange->invalid_method();
}

void route_plugin(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.size() < 2 || rest[0] != "csi") return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    refuse_if_allowed(exchange, "plugin:read", 404, "plugin not found");
}

}  // namespace drover::agent
