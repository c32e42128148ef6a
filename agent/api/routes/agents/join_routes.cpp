// /v1/agent/join: makes this server join the servers at the given addresses.
#include "agent/api/routes/routes.hpp"
#include "agent/rpc/gossip_key_requests.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t addresses_max = 64;

void join_addresses(const ExchangePtr& exchange) {
    auto* const manager = dynamic_cast<GossipKeyManager*>(&exchange->backend());
    if (manager == nullptr || !exchange->backend().config().server.enabled)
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
    exchange->require_even_without_leader("agent:write", [manager, join](Exchange& one) {
        if (!manager->offer_serf_work(join))
            one.fail(429, "this server is already joining others; try again in a few seconds");
    });
}

}  // namespace

Routes join_routes() {
    return {
        {on_write, "/v1/agent/join", join_addresses, "agent:write"},
    };
}

}  // namespace drover::agent
