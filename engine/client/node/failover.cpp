#include "engine/client/node/failover.hpp"

#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"

namespace drover::client {
namespace {

bool lacks_region(const schema::Response& response) {
    return response.failure().message().starts_with("No path to region");
}

// Only a server of the node's region takes these.
bool is_for_own_region(const schema::Request& request) {
    return request.has_register_node() || request.has_update_node_status();
}

bool is_idempotent(const schema::Request& request) { return request.has_query(); }

// Allocations, templates and DNS depend on these watches, and must not go stale for the minutes
// that a blocking query may wait.
bool is_watch(const schema::Request& request) {
    const schema::Query& query = request.query();
    return query.min_index() != 0 &&
           (query.has_node_work() || query.has_service() || query.has_list_services() ||
            query.has_variable() || query.has_list_variables());
}

std::vector<std::string> servers_named_in(const schema::Response& response) {
    std::vector<std::string> servers;
    for (const auto& one : response.node_written().servers()) {
        if (!one.address().empty()) servers.push_back(one.address());
    }
    return servers;
}

}  // namespace

void Failover::ask(RequestId id, RequestPtr request, Duration timeout, Effects& effects) {
    try_next(requests_.emplace(id, Pending{std::move(request), timeout}).first, effects);
}

void Failover::abandon(RequestId id, Effects& effects) {
    if (requests_.erase(id) == 0) return;
    effects.emplace_back(Cancel{id});
    update_connections(effects);
}

void Failover::try_next(Requests::iterator request, Effects& effects) {
    auto& [id, pending] = *request;
    pending.server = choice_.next(pending.tried);
    if (pending.server.empty()) {
        SOMETIMES("client.no_server_left");
        effects.emplace_back(Reply{id, nullptr, "no server answers: " + pending.last_error, true});
        requests_.erase(request);
        return;
    }
    pending.tried.insert(pending.server);
    dialled_.insert(pending.server);
    effects.emplace_back(Send{id, pending.server, pending.request, pending.timeout});
}

void Failover::answered(RequestId id, const std::string& server, ResponsePtr response,
                        Effects& effects) {
    // A server without a leader may be partitioned from the others, or removed.
    const bool is_leaderless = response && schema::has_failed_with(*response, Errc::no_leader);
    const auto found = requests_.find(id);
    if (!response || !lacks_region(*response)) {
        !response || is_leaderless ? choice_.failed(server) : choice_.answered(server);
    } else if (found != requests_.end() && is_for_own_region(*found->second.request)) {
        return failed(id, server, server + ": " + response->failure().message(), true, effects);
    }
    if (found != requests_.end() && found->second.server == server) {
        requests_.erase(found);
        effects.emplace_back(
            Reply{id, response, response ? "" : "the answer of " + server + " cannot be decoded"});
    }
    if (response) learn(servers_named_in(*response), effects);
    if (is_leaderless) move_requests(server, server + " has no leader", is_watch, effects);
    update_connections(effects);
}

void Failover::failed(RequestId id, const std::string& server, std::string reason, bool never_sent,
                      Effects& effects) {
    const auto found = requests_.find(id);
    if (found == requests_.end() || found->second.server != server) return;
    choice_.failed(server);
    found->second.last_error = reason;
    if (never_sent || is_idempotent(*found->second.request)) {
        SOMETIMES("client.request_fails_over");
        try_next(found, effects);
    } else {
        effects.emplace_back(Reply{id, nullptr, reason});
        requests_.erase(found);
    }
    // A server that owes one response may owe the others too.
    if (!never_sent) move_requests(server, reason, is_idempotent, effects);
    update_connections(effects);
}

void Failover::move_requests(const std::string& server, const std::string& reason,
                             bool (*moves)(const schema::Request&), Effects& effects) {
    for (auto request = requests_.begin(); request != requests_.end(); ++request) {
        Pending& pending = request->second;
        if (pending.server != server || !moves(*pending.request)) continue;
        if (choice_.next(pending.tried).empty()) continue;
        pending.last_error = reason;
        effects.emplace_back(Cancel{request->first});
        try_next(request, effects);
    }
}

void Failover::announced(const schema::Response& response, Effects& effects) {
    learn(servers_named_in(response), effects);
    update_connections(effects);
}

void Failover::set_servers(const std::vector<std::string>& servers, Effects& effects) {
    for (const std::string& server : servers) choice_.answered(server);
    learn(servers, effects);
    update_connections(effects);
}

void Failover::learn(std::vector<std::string> servers, Effects& effects) {
    const auto gone = choice_.learn(servers);
    if (!gone) return;
    for (const std::string& server : *gone)
        move_requests(server, server + ": the server has moved", is_idempotent, effects);
    effects.emplace_back(SaveServers{std::move(servers)});
}

void Failover::update_connections(Effects& effects) {
    std::set<std::string> kept = choice_.kept();
    for (const std::string& server : kept) {
        if (!kept_.contains(server)) effects.emplace_back(Connect{server});
    }
    kept_ = kept;
    dialled_.insert(kept.begin(), kept.end());
    if (dialled_.size() == kept.size()) return;  // thousands of queries may be waiting
    for (const auto& [id, pending] : requests_) kept.insert(pending.server);
    std::erase_if(dialled_, [&](const std::string& server) {
        if (kept.contains(server)) return false;
        effects.emplace_back(Disconnect{server});
        return true;
    });
}

}  // namespace drover::client
