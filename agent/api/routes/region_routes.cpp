// /v1/regions: lists this region, and the regions in which its servers know of a live server.
#include <set>
#include <sstream>

#include "agent/api/http/agent_operations.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void unless_meant_for_global(const ExchangePtr& exchange, void (*then)(const ExchangePtr&)) {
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
        const bool has_joined =
            ("\n" + response->host_answer()).find("\nglobal\n") != std::string::npos;
        if (has_joined) return refuse_other_region(*exchange, "global");
        // A request with a body moves to a worker, because parsing may be slow and other responses
        // wait for this thread.
        if (exchange->request().body.empty()) return then(exchange);
        if (!exchange->backend().offer([exchange, then] { then(exchange); }))
            exchange->fail(429, "too many requests are queued on this agent; try again later");
    });
}

void refuse_other_region(const Exchange& exchange, const std::string& region) {
    exchange.fail(500,
                  "No path to region \"" + region + "\": this agent is in \"" +
                      exchange.backend().config().region +
                      "\"; name that region, or send the request to an agent in the other region");
}

void route_regions(const ExchangePtr& exchange, const Rest& rest) {
    if (!rest.empty()) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->clear_authentication();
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

}  // namespace drover::agent
