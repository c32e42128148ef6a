// Stubs for Nomad routes that Drover does not implement: the features of Nomad
// Enterprise, and the upgrade check for legacy Vault tokens.
#include <algorithm>
#include <array>

#include "agent/api/answers/raw_answer.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

constexpr const char* enterprise_only = "Nomad Enterprise only endpoint";
constexpr std::array<std::string_view, 3> enterprise_routes{"recommendation", "recommendations",
                                                            "sentinel"};

void route_license(const Exchange& exchange) {
    if (exchange.is_get()) return answer_as_is(exchange, 204, {}, {});
    exchange.is_write() ? exchange.fail(501, enterprise_only) : exchange.invalid_method();
}

}  // namespace

bool route_absent(const ExchangePtr& exchange) {
    const Rest& segments = exchange->request().segments;
    if (segments == Rest{"v1", "operator", "license"}) {
        route_license(*exchange);
    } else if (segments == Rest{"v1", "operator", "utilization"} ||
               (segments.size() >= 2 && segments[0] == "v1" &&
                std::ranges::count(enterprise_routes, segments[1]) != 0)) {
        exchange->fail(501, enterprise_only);
    } else {
        return false;
    }
    return true;
}

// Tasks log in to Vault only with workload identities, so there is never anything to migrate.
void route_upgrade_check(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.size() != 1 || rest[0] != "vault-workload-identity")
        return exchange->fail(404, "Path " + exchange->request().path + " not found");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->mutable_query()->mutable_scheduler_configuration();  // needs the same permission
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        schema::JsonValue json = schema::JsonValue::Object{};
        for (const char* list : {"JobsWithoutVaultIdentity", "OutdatedNodes", "VaultTokens"})
            json.set(list, schema::JsonValue::Array{});
        add_query_meta(json, response);
        one.answer(json, &response);
    });
}

}  // namespace drover::agent
