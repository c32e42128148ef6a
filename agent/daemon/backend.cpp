#include "agent/daemon/backend.hpp"

#include <algorithm>

#include "agent/api/http/audit_log.hpp"
#include "agent/api/json/members.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/view.pb.h"

namespace drover::agent {
namespace {

constexpr const char* follows_servers_text =
    "the servers have access control, so this agent checks tokens too. Set acl.enabled = true "
    "here; otherwise the agent checks no tokens after a restart until a server has responded";

Result<std::shared_ptr<AuditLog>> audit_log_for(const Config& config) {
    if (!config.security.audit.enabled) return std::shared_ptr<AuditLog>{};
    return AuditLog::open(config.security.audit, config.data_dir,
                          [](const std::string& text) { log(LogLevel::warn, "audit", text); });
}

// Serves the list of server addresses, which is public although the rest of the Raft configuration
// is not.
void answer_peers_calls(FrontEnd& front_end) {
    front_end.on_call(peers_call, [&front_end](const server::RequestPtr& call, auto reply) {
        schema::Request query;
        query.set_request_id(call->request_id());
        query.mutable_query()->mutable_raft_configuration();
        front_end.ask_as_server(std::move(query), [reply](const server::ResponsePtr& response) {
            if (response->has_failure()) return reply(tl::unexpected{error_in(*response)});
            std::string lines;
            for (const auto& peer : response->raft_configuration().servers())
                lines += peer.address() + "\n";
            reply(std::move(lines));
        });
    });
}

}  // namespace

Result<void> AgentBackend::prepare() {
    auto audit = audit_log_for(config());
    if (!audit) return tl::unexpected{audit.error()};
    audit_log_ = std::move(*audit);
    if (parts_.server != nullptr) answer_peers_calls(parts_.server->front_end());
    return {};
}

void AgentBackend::follow_servers(const schema::Response& response) {
    const bool is_named = !response.caller().empty();
    if (config().security.acl.enabled || (!is_named && response.has_failure())) return;
    if (servers_check_access_.exchange(is_named) == is_named) return;
    parts_.streams.access().set_enabled(is_named);
    if (is_named) log(LogLevel::warn, "client", follows_servers_text);
}

Result<void> AgentBackend::reload() {
    return parts_.settings.reload([this] {
        parts_.security.reload_certificate();
        if (ClientHost* const client = parts_.client.host())
            client->node().reload_plugin_programs();
    });
}

AgentFacts AgentBackend::facts() const {
    const ClientHost* const client = parts_.client.host();
    ServerHost* const server = parts_.server;
    AgentFacts facts;
    if (config().client.enabled) facts.node_id = parts_.node_id.text();
    facts.client_healthy = client && client->registered();
    if (client) facts.client_problem = client->health_problem().value_or("");
    if (!server) return facts;
    facts.server_id = Uuid::from_raw(parts_.addresses.self()->id())->text();
    facts.server_healthy = server->peers().leader() != 0;
    facts.server_problem = server->health_problem().value_or("");
    schema::MemberList list = server->members();
    if (list.members().empty()) {  // the server is not in a cluster yet
        auto& own = *list.add_members();
        *own.mutable_server() = *parts_.addresses.self();
        own.set_status("alive");
    }
    facts.members = members_of(list, config());
    for (const membership::RemoteServer& other : parts_.serf.remote_servers()) {
        const auto member = std::ranges::find(facts.members, other.card.id.text(), &Member::id);
        if (member != facts.members.end()) member->bootstrap_expect = other.card.bootstrap_expect;
    }
    return facts;
}

}  // namespace drover::agent
