// The agent itself, and the Raft group behind it.
#include <algorithm>

#include "agent/api/json/members.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

void answer_members(Exchange& exchange, const std::vector<Member>& members) {
    const Config& config = exchange.backend().config();
    exchange.answer(JsonValue::Object{{"ServerName", config.name},
                                      {"ServerRegion", config.region},
                                      {"ServerDC", config.datacenter},
                                      {"Members", json_list(members, member_json)}});
}

// A server of release 0.2.0 tells who is a member, and not how they are.
void listed_members(Exchange& exchange) {
    auto request = exchange.envelope();
    request->mutable_query()->mutable_list_servers();
    exchange.ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        std::vector<Member> members;
        for (const auto& server : response.servers().servers()) {
            members.push_back(member_of(server));
            if (members.back().datacenter.empty())
                members.back().datacenter = one.backend().config().datacenter;
        }
        answer_members(one, members);
    });
}

// An agent without a server asks one how it sees the others.
void agent_members(Exchange& exchange) {
    const AgentFacts facts = exchange.backend().facts();
    if (!facts.server_id.empty()) return answer_members(exchange, facts.members);
    auto request = exchange.envelope();
    request->mutable_query()->mutable_members();
    exchange.consult(std::move(request), [](Exchange& one, const schema::Response& response) {
        if (!response.has_members()) return listed_members(one);
        answer_members(one, members_of(response.members(), one.backend().config()));
    });
}

void answer_health(const ExchangePtr& exchange, const AgentFacts& facts) {
    const Config& config = exchange->backend().config();
    bool wants_server = true, wants_client = true;
    const bool is_chosen = exchange->parameter("type") != nullptr;
    if (is_chosen) {
        wants_server = wants_client = false;
        for (const auto& [name, value] : exchange->request().query) {
            if (name == "type" && value == "server") wants_server = true;
            if (name == "type" && value == "client") wants_client = true;
        }
    }
    JsonValue json = JsonValue::Object{};
    bool healthy = true;
    // A problem is the cause, so it comes before the state that may follow from it.
    const auto add = [&](const char* part, const std::string& problem, bool is_ready,
                         const char* unready) {
        const bool ok = is_ready && problem.empty();
        const std::string message = ok ? "ok" : problem.empty() ? unready : problem;
        json.set(part, JsonValue::Object{{"message", message}, {"ok", ok}});
        healthy = healthy && ok;
    };
    if (wants_client && (config.client.enabled || is_chosen)) {
        add("client", facts.client_problem, facts.client_healthy,
            config.client.enabled ? "the node is not registered with a server"
                                  : "client not enabled");
    }
    if (wants_server && (config.server.enabled || is_chosen)) {
        add("server", facts.server_problem, facts.server_healthy,
            config.server.enabled ? "no leader" : "server not enabled");
    }
    if (healthy) return exchange->answer(json);
    exchange->fail(500, schema::print_json(json));
}

// With the name of another region, a server is healthy only if it also reaches a leader there.
void agent_health(const ExchangePtr& exchange) {
    if (exchange->other_region().empty() || !exchange->backend().config().server.enabled)
        return answer_health(exchange, exchange->backend().facts());
    auto request = exchange->envelope();
    request->clear_authentication();
    request->mutable_query()->mutable_leader();
    exchange->consult(std::move(request), [](Exchange& one, const schema::Response& response) {
        AgentFacts facts = one.backend().facts();
        if (facts.server_problem.empty()) facts.server_problem = response.failure().message();
        if (response.leader().address().empty()) facts.server_healthy = false;
        answer_health(one.shared_from_this(), facts);
    });
}

void list_members(const ExchangePtr& exchange) {
    exchange->require_even_without_leader("node:read", agent_members);
}

void raft_configuration(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    if (exchange->parameter("stale") != nullptr) request->set_consistency(schema::STALE);
    request->mutable_query()->mutable_raft_configuration();
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue::Array servers;
        for (const auto& peer : response.raft_configuration().servers()) {
            // Protocol 2 knows servers by address only.
            const std::string id = peer.raft_protocol() >= 3 ? id_text(peer.id()) : peer.address();
            servers.push_back(
                JsonValue::Object{{"ID", id},
                                  {"Node", peer.name()},
                                  {"Address", peer.address()},
                                  {"Leader", peer.leader()},
                                  {"Voter", peer.voter()},
                                  {"RaftProtocol", std::to_string(peer.raft_protocol())}});
        }
        one.answer(JsonValue::Object{{"Servers", std::move(servers)},
                                     {"Index", response.raft_configuration().index()}});
    });
}

// Drover's own: the state of this very server, with the digest of what it has applied.
void raft_state(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->set_consistency(schema::STALE);
    request->mutable_query()->mutable_raft_state();
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        const auto& state = response.raft_state();
        one.answer(
            JsonValue::Object{{"RaftID", state.raft_id()},
                              {"Role", state.role()},
                              {"Term", state.term()},
                              {"CommitIndex", state.commit_index()},
                              {"AppliedIndex", state.applied_index()},
                              {"FirstIndex", state.first_index()},
                              {"LastIndex", state.last_index()},
                              {"LeaderRaftID", state.leader_raft_id()},
                              {"Digest", state.digest()},
                              {"RaftProtocol", static_cast<std::int64_t>(state.raft_protocol())},
                              {"Release", state.release()}});
    });
}

JsonValue peer_json(const schema::RaftPeer& peer) {
    return JsonValue::Object{
        {"Node", peer.name()}, {"ID", id_text(peer.id())}, {"Address", peer.address()}};
}

JsonValue transfer_json(const schema::RaftPeer& from, const schema::RaftPeer& to) {
    return JsonValue::Object{{"From", peer_json(from)},
                             {"To", peer_json(to)},
                             {"Noop", from.raft_id() == to.raft_id()},
                             {"Err", JsonValue{}}};
}

const schema::RaftPeer* find_peer(const schema::RaftConfiguration& configuration,
                                  const std::string& id, const std::string& address) {
    for (const auto& peer : configuration.servers()) {
        if (id.empty() ? peer.address() == address : id_text(peer.id()) == id) return &peer;
    }
    return nullptr;
}

void begin_transfer(Exchange& exchange, const schema::RaftPeer& from, const schema::RaftPeer& to) {
    auto request = exchange.envelope();
    request->mutable_transfer_leadership()->set_raft_id(to.raft_id());
    exchange.ask(std::move(request), [from, to](Exchange& one, const schema::Response& response) {
        one.answer(transfer_json(from, to), &response);
    });
}

// The peer is named as in the configuration, by id or by address.
void transfer_leadership(const ExchangePtr& exchange) {
    const std::string id = exchange->text("id");
    const std::string address = exchange->text("address");
    if (id.empty() == address.empty()) {
        return exchange->fail(400, "must specify exactly one of: id, address");
    }
    auto request = exchange->envelope();
    request->mutable_query()->mutable_raft_configuration();
    exchange->ask(
        std::move(request), [id, address](Exchange& one, const schema::Response& response) {
            const auto& configuration = response.raft_configuration();
            const auto* const to = find_peer(configuration, id, address);
            if (to == nullptr) {
                return one.fail(404, "no peer has the " +
                                         (id.empty() ? "address \"" + address : "id \"" + id) +
                                         "\"; `operator raft list-peers` lists them");
            }
            const auto& servers = configuration.servers();
            const auto from = std::find_if(servers.begin(), servers.end(),
                                           [](const auto& peer) { return peer.leader(); });
            begin_transfer(one, from == servers.end() ? schema::RaftPeer{} : *from, *to);
        });
}

// The engine decides who is meant and whether it may go. By address go only servers of Raft
// protocol 2, which Nomad's API does not know any more.
void remove_peer(const ExchangePtr& exchange) {
    const std::string id = exchange->text("id");
    const std::string address = exchange->text("address");
    if (id.empty() == address.empty()) {
        return exchange->fail(400, id.empty() ? "Must specify the peer's ID to remove"
                                              : "must specify exactly one of: id, address");
    }
    auto request = exchange->envelope();
    request->mutable_remove_peer()->set_id(id);
    request->mutable_remove_peer()->set_address(address);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer_empty(&response);
    });
}

}  // namespace

Routes agent_routes() {
    return {
        {on_get, "/v1/agent/members", list_members, "node:read"},
        {on_get, "/v1/agent/health", agent_health, anyone},
        {on_get, "/v1/operator/raft/configuration", raft_configuration, "management"},
        {on_get, "/v1/operator/raft/state", raft_state, "operator:read"},
        {on_delete, "/v1/operator/raft/peer", remove_peer, "management", no_content},
        {on_write, "/v1/operator/raft/transfer-leadership", transfer_leadership, "management"},
    };
}

}  // namespace drover::agent
