// /v1/status: the addresses of the leader and its peers. These routes need no token, and ignore an
// invalid one.
#include <sstream>

#include "agent/api/routes/routes.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::shared_ptr<schema::Request> anonymous_request(const Exchange& exchange) {
    auto request = exchange.envelope();
    request->clear_authentication();
    return request;
}

void ask_for_public_peers(Exchange& exchange) {
    auto request = anonymous_request(exchange);
    request->mutable_host_call()->set_name(peers_call);
    exchange.ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue::Array peers;
        std::istringstream lines{response.host_answer()};
        for (std::string address; std::getline(lines, address);) peers.emplace_back(address);
        one.answer(std::move(peers));
    });
}

// Tries the Raft configuration first, because servers of release 0.2.0 support nothing else.
// Servers with ACLs deny that query, and get the public host call instead.
void status_peers(const ExchangePtr& exchange) {
    auto request = anonymous_request(*exchange);
    request->mutable_query()->mutable_raft_configuration();
    exchange->consult(std::move(request), [](Exchange& one, const schema::Response& response) {
        if (has_failed_with(response, Errc::permission_denied)) return ask_for_public_peers(one);
        if (response.has_failure()) return one.fail(response);
        JsonValue::Array peers;
        for (const auto& peer : response.raft_configuration().servers())
            peers.emplace_back(peer.address());
        one.answer(std::move(peers));
    });
}

void status_leader(const ExchangePtr& exchange) {
    auto request = anonymous_request(*exchange);
    request->mutable_query()->mutable_leader();
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(response.leader().address());
    });
}

}  // namespace

Routes status_routes() {
    return {
        {on_get, "/v1/status/leader", status_leader, anyone},
        {on_get, "/v1/status/peers", status_peers, anyone},
    };
}

}  // namespace drover::agent
