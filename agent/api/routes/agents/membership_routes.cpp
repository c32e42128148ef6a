// /v1/agent/join: makes this server join the servers at the given addresses.
// /v1/agent/force-leave: removes a failed server immediately, without waiting for its timeout.
#include "agent/api/routes/routes.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t addresses_max = 64;

void join_addresses(const ExchangePtr& exchange) {
    if (!exchange->backend().config().server.enabled)
        return exchange->fail(501,
                              "this agent is not a server, and only servers join others: send the "
                              "request to a server");
    if (exchange->text("address").empty()) return exchange->fail(400, "missing address to join");
    std::vector<std::string> addresses;
    for (const auto& [name, value] : exchange->request().query) {
        if (name == "address" && !value.empty()) addresses.push_back(value);
    }
    if (addresses.size() > addresses_max)
        return exchange->fail(400, "too many addresses: one is enough, and at most " +
                                       std::to_string(addresses_max) + " are allowed");
    const auto join = [exchange, addresses = std::move(addresses)] {
        const auto joined = exchange->backend().join_servers(addresses);
        if (!joined) return exchange->fail(400, joined.error().message);
        exchange->answer(schema::JsonValue::Object{{"num_joined", std::int64_t{joined->count}},
                                                   {"error", joined->error},
                                                   {"warning", joined->warning}});
    };
    exchange->require_even_without_leader("agent:write", [join](Exchange& one) {
        if (!one.backend().offer_serf_work(join))
            one.fail(429, "this server is already joining others; try again in a few seconds");
    });
}

void force_leave(const ExchangePtr& exchange) {
    const std::string node = exchange->text("node");
    if (node.empty()) return exchange->fail(400, "missing node to force leave");
    const auto prune = exchange->truth("prune");
    if (!prune) return;
    auto request = exchange->envelope();
    request->mutable_remove_peer()->set_name(node);
    if (!*prune) request->mutable_remove_peer()->set_departure(schema::LEFT);
    exchange->consult(
        std::move(request), [node, prune](Exchange& one, const schema::Response& response) {
            if (response.has_failure() && !schema::has_failed_with(response, Errc::not_found))
                return one.fail(response);
            // Only this region's verdict allows this agent to act.
            const bool is_remote =
                one.other_region().empty() && one.backend().spread_force_leave(node, *prune);
            if (!response.has_failure()) return one.answer_empty(&response);
            if (is_remote) return one.answer_empty();
            // Nomad's clients expect a success even if no server has this name.
            one.answer(schema::JsonValue::Object{{"Warning", response.failure().message()}});
        });
}

}  // namespace

Routes membership_routes() {
    return {
        {on_write, "/v1/agent/join", join_addresses, "agent:write"},
        {on_write, "/v1/agent/force-leave", force_leave, "agent:write"},
    };
}

}  // namespace drover::agent
