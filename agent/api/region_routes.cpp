// /v1/regions: this region, and those in which its servers know a live server.
#include <set>
#include <sstream>

#include "agent/agent_orders.hpp"
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_regions(const ExchangePtr& exchange, const Rest& rest) {
    if (!rest.empty()) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    request->clear_authentication();
    request->mutable_host_call()->set_name(regions_call);
    // A server that is away, or of an earlier release, leaves a node with its own region.
    exchange->consult(std::move(request), [](Exchange& one, const schema::Response& response) {
        std::set<std::string> names{one.backend().config().region};
        std::istringstream lines{response.host_answer()};
        for (std::string name; std::getline(lines, name);) names.insert(name);
        one.answer(schema::JsonValue::Array(names.begin(), names.end()));
    });
}

}  // namespace drover::agent
