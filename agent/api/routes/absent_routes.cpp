// Stubs for Nomad routes that Drover does not implement: the features of Nomad
// Enterprise, and the upgrade check for legacy Vault tokens.
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

constexpr Rejection enterprise_only{501, "Nomad Enterprise only endpoint"};

void show_no_license(const ExchangePtr& exchange) { exchange->responder().respond({204, {}, {}}); }

void reject_upgrade_check(const ExchangePtr& exchange) {
    exchange->fail(404, "Path " + exchange->request().path + " not found");
}

// Tasks log in to Vault only with workload identities, so there is never anything to migrate.
// The row reads the scheduler configuration, which needs the same permission.
void answer_vault_identities(Exchange& one, const schema::Response& response) {
    schema::JsonValue json = schema::JsonValue::Object{};
    for (const char* list : {"JobsWithoutVaultIdentity", "OutdatedNodes", "VaultTokens"})
        json.set(list, schema::JsonValue::Array{});
    add_query_meta(json, response);
    one.answer(json, &response);
}

}  // namespace

Routes absent_routes() {
    return {
        {on_get, "/v1/operator/license", show_no_license, anyone, no_content},
        {on_write, "/v1/operator/license", enterprise_only},
        {on_any, "/v1/operator/utilization", enterprise_only},
        {on_any, "/v1/recommendation/*", enterprise_only},
        {on_any, "/v1/recommendations/*", enterprise_only},
        {on_any, "/v1/sentinel/*", enterprise_only},
        {on_get, "/v1/operator/upgrade-check/vault-workload-identity",
         read_all<&schema::Query::mutable_scheduler_configuration, answer_vault_identities>,
         "operator:read"},
        {on_any, "/v1/operator/upgrade-check/*", reject_upgrade_check},
    };
}

}  // namespace drover::agent
