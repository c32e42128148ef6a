// /v1/regions: lists this region, and the regions in which its servers know of a live server.
// /v1/operator/regions: shows their replication, and moves the authority.
#include <set>
#include <sstream>

#include "agent/api/routes/routes.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

void set_authority(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const schema::JsonValue* const region = body->find("AuthoritativeRegion");
    const schema::JsonValue* const force = body->find("Force");
    if (region == nullptr || region->text() == nullptr || region->text()->empty())
        return exchange->fail(400, "AuthoritativeRegion is missing; give the name of a region");
    if (force != nullptr && force->boolean() == nullptr)
        return exchange->fail(400, "Force must be true or false");
    if (body->object()->size() > (force != nullptr ? 2U : 1U))
        return exchange->fail(400, "the body may have only AuthoritativeRegion and Force");
    auto request = exchange->envelope();
    request->mutable_set_authority()->mutable_authority()->set_region(*region->text());
    request->mutable_set_authority()->set_force(force != nullptr && *force->boolean());
    exchange->require("management", [request, name = *region->text()](Exchange& allowed) {
        allowed.ask(request, [name](Exchange& one, const schema::Response& response) {
            one.answer(schema::JsonValue::Object{{"AuthoritativeRegion", name}}, &response);
        });
    });
}

void show_region_status(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_host_call()->set_name(region_status_call);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        schema::RegionSummaries summaries;
        if (!summaries.ParseFromString(response.host_answer()))
            return one.fail(500, "the server's response cannot be decoded");
        one.answer(schema::to_json_value(summaries));
    });
}

void list_regions(const ExchangePtr& exchange) {
    const auto wants_all = exchange->truth("all");
    if (!wants_all) return;
    auto request = exchange->envelope();
    request->clear_authentication();
    if (*wants_all) request->mutable_host_call()->set_payload(all_regions);
    request->mutable_host_call()->set_name(regions_call);
    // If the server is unreachable or runs an earlier release, the list holds only this agent's
    // region.
    exchange->consult(std::move(request), [](Exchange& one, const schema::Response& response) {
        std::set<std::string> names{one.backend().config().region};
        std::istringstream lines{response.host_answer()};
        for (std::string name; std::getline(lines, name);) names.insert(name);
        one.answer(schema::JsonValue::Array(names.begin(), names.end()));
    });
}

}  // namespace

void resolve_global(const ExchangePtr& exchange, void (*then)(const ExchangePtr&)) {
    const std::string* const named = io::find_parameter(exchange->request().query, "region");
    Backend& backend = exchange->backend();
    if (named == nullptr || *named != "global" || backend.config().region == "global")
        return then(exchange);
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(backend.mint().raw());
    request->mutable_host_call()->set_name(regions_call);
    request->mutable_host_call()->set_payload(all_regions);
    // This request does not authorise the caller, so it bypasses the exchange and must not open its
    // gate.
    backend.ask(std::move(request), [exchange, then](const server::ResponsePtr& response) {
        const bool has_joined = ("\n" + response->host_answer()).contains("\nglobal\n");
        if (has_joined) exchange->take_global_literally();
        // A request with a body moves to a worker, because parsing may be slow and other responses
        // wait for this thread.
        if (exchange->request().body.empty()) return then(exchange);
        if (!exchange->backend().offer([exchange, then] { then(exchange); }))
            exchange->fail(429, "too many requests are queued on this agent; try again later");
    });
}

Routes region_routes() {
    return {
        {on_get, "/v1/regions", list_regions, anyone},
        {on_get, "/v1/operator/regions", show_region_status, "operator:read",
         object_of<schema::RegionSummaries>()},
        {on_write, "/v1/operator/regions/authority", set_authority, "management", free_form,
         small_body()},
    };
}

}  // namespace drover::agent
