// /v1/agent/keyring: lists and changes the gossip keys of all servers at once.
#include <strings.h>

#include <map>
#include <utility>

#include "agent/api/routes/routes.hpp"
#include "agent/rpc/gossip_key_requests.hpp"

namespace drover::agent {
namespace {

schema::JsonValue gossip_counts_json(const std::map<std::string, std::uint32_t>& counts) {
    schema::JsonValue::Object json;
    for (const auto& [key, count] : counts) json.emplace_back(key, std::int64_t{count});
    return json;
}

// Returns the body's member "Key", matched case-insensitively, or "" if it is absent.
std::string gossip_key_in(const schema::JsonValue& body) {
    if (body.object() == nullptr) return {};
    for (const auto& [name, value] : *body.object()) {
        if (::strcasecmp(name.c_str(), "Key") == 0 && value.text() != nullptr) return *value.text();
    }
    return {};
}

void answer_gossip_key_request(const Exchange& exchange, const GossipKeyRequest& key_request) {
    const auto report = exchange.backend().apply_key_request(key_request);
    if (!report) {
        return exchange.fail(report.error().code == Errc::invalid_argument ? 400 : 500,
                             report.error().message);
    }
    exchange.answer(schema::JsonValue::Object{
        {"Messages", schema::JsonValue::Object(report->errors.begin(), report->errors.end())},
        {"Keys", gossip_counts_json(report->keys)},
        {"PrimaryKeys", gossip_counts_json(report->primary_keys)},
        {"NumNodes", std::int64_t{report->servers}}});
}

void accept_gossip_key_request(Exchange& exchange, GossipKeyRequest::Verb verb) {
    if (!exchange.backend().config().server.enabled) {
        return exchange.fail(501,
                             "this agent is not a server, and only servers have gossip keys: send "
                             "the request to a server");
    }
    GossipKeyRequest key_request{.verb = verb};
    if (verb != GossipKeyRequest::Verb::list) {
        const auto body = exchange.body();
        if (!body) return;
        key_request.key = gossip_key_in(*body);
        if (key_request.key.empty()) return exchange.fail(400, "Key is missing: give it in base64");
    }
    const bool taken =
        exchange.backend().offer_serf_work([self = exchange.shared_from_this(), key_request] {
            answer_gossip_key_request(*self, key_request);
        });
    if (!taken) exchange.fail(429, "this server is busy; try again in a few seconds");
}

// Listing reveals the keys, so it needs the same permission as a change.
template <GossipKeyRequest::Verb verb>
void serve_gossip_keys(const ExchangePtr& exchange) {
    exchange->require("agent:write",
                      [](Exchange& allowed) { accept_gossip_key_request(allowed, verb); });
}

}  // namespace

Routes gossip_keyring_routes() {
    using Verb = GossipKeyRequest::Verb;
    return {
        {on_get, "/v1/agent/keyring/list", serve_gossip_keys<Verb::list>, "agent:write"},
        {on_write, "/v1/agent/keyring/install", serve_gossip_keys<Verb::install>, "agent:write",
         free_form, large_body()},
        {on_write, "/v1/agent/keyring/use", serve_gossip_keys<Verb::use>, "agent:write", free_form,
         large_body()},
        {on_write | on_delete, "/v1/agent/keyring/remove", serve_gossip_keys<Verb::remove>,
         "agent:write", free_form, large_body()},
    };
}

}  // namespace drover::agent
