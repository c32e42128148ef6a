// Starts the agent's client, and implements the Backend interface that the HTTP API uses.
#include <utility>

#include "agent/api/http/audit_log.hpp"
#include "agent/api/json/checks.hpp"
#include "agent/api/json/members.hpp"
#include "agent/api/json/stats.hpp"
#include "agent/client/identity/stored_jwt.hpp"
#include "agent/crypto/cipher.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "agent/streams/authorizer.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/node_request.hpp"
#include "agent/streams/remote_exec.hpp"
#include "engine/client/pause_state.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/view.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t measurement_bytes = 1024;
constexpr const char* follows_servers_text =
    "the servers have access control, so this agent checks tokens too. Set acl.enabled = true "
    "here; otherwise the agent checks no tokens after a restart until a server has responded";
constexpr Duration ask_timeout = std::chrono::minutes{11};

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

// This step also prepares the HTTP API's backend, so it runs on an agent without a client too.
Result<void> Agent::Impl::start_client() {
    auto audit = audit_log_for(config_);
    if (!audit) return tl::unexpected{audit.error()};
    audit_log_ = std::move(*audit);
    if (server) answer_peers_calls(server->front_end());
    if (!config_.client.enabled) return {};
    if (config_.client.drain_on_shutdown && !config_.leave_on_terminate &&
        !config_.leave_on_interrupt) {
        log(LogLevel::warn, "agent",
            "client.drain_on_shutdown has no effect; set leave_on_terminate or leave_on_interrupt");
    }
    AskServer ask_server;
    if (server) {
        ask_server = [this](const client::RequestPtr& request, Duration, const OnReply& reply) {
            const RequestHandle handle = server->ask(
                request, [reply](server::ResponsePtr response) { reply(std::move(response), {}); });
            return [this, handle] { abandon(handle); };
        };
    } else {
        // Detects whether the servers have ACLs enabled: only then do their responses name the
        // caller.
        const auto follow_servers = [this](const schema::Response& response) {
            const bool is_named = !response.caller().empty();
            if (config_.security.acl.enabled || (!is_named && response.has_failure())) return;
            if (servers_check_access_.exchange(is_named) == is_named) return;
            logs->access().set_enabled(is_named);
            if (is_named) log(LogLevel::warn, "client", follows_servers_text);
        };
        ask_server = [this, follow_servers](const client::RequestPtr& request, Duration timeout,
                                            const OnReply& reply) {
            const RequestHandle handle = link->ask(
                request, timeout,
                [reply, follow_servers](server::ResponsePtr response, std::string reason, bool) {
                    if (response) follow_servers(*response);
                    reply(std::move(response), std::move(reason));
                });
            return [this, handle] { abandon(handle); };
        };
    }
    auto open_data = [this](const Uuid& node, const Uuid& allocation, io::StreamHandlers handlers) {
        return transport->open_stream(
            route_to(node),
            opening_for_migration(node, allocation, node_credential(config_, node_id)),
            std::move(handlers));
    };
    auto started = ClientHost::start(config_, addressing().http.advertised, std::move(ask_server),
                                     std::move(open_data));
    if (!started) return tl::unexpected{started.error()};
    client = std::move(*started);
    usage_sampling = poller.begin([this] {
        (void)offer([this] { usage_history.sample_all(*client); });  // a busy agent skips a sample
        return UsageHistory::sample_interval;
    });
    return {};
}

RequestHandle Agent::Impl::ask(server::RequestPtr request, OnResponse on_response) {
    if (server) {
        const io::Wake wake = server->wake_for(*request);
        return server->ask(std::move(request), std::move(on_response), wake);
    }
    return link->ask(std::move(request), ask_timeout,
                     [on_response = std::move(on_response)](
                         server::ResponsePtr response, const std::string& reason, bool never_sent) {
                         if (response) {
                             on_response(std::move(response));
                         } else {
                             on_response(schema::failed_response(
                                 {never_sent ? Errc::internal : Errc::unknown_outcome, reason}));
                         }
                     });
}

void Agent::Impl::abandon(RequestHandle handle) {
    if (server) {
        server->abandon(handle);
    } else {
        link->abandon(handle);
    }
}

bool Agent::Impl::queue_requests(const std::function<void()>& handle) {
    return ServerHost::queue_requests(handle);
}

void Agent::Impl::serve_queued() { server->serve_queued(); }

Uuid Agent::Impl::mint() {
    thread_local Prng prng{secrets::random_seed()};
    return Uuid::mint(io::wall_now(), prng);
}

bool Agent::Impl::offer(std::function<void()> work) {
    return measuring.offer(std::move(work), measurement_bytes);
}

// Parsing shares the nearly idle thread for joins and gossip keys, which alternates between its two
// queues.
bool Agent::Impl::offer_parsing(std::function<void()> work) {
    constexpr unsigned parsing_lane = 1;
    return serf_work.offer_in_lane(parsing_lane, std::move(work), 0);
}

bool Agent::Impl::offer_serf_work(std::function<void()> work) {
    return serf_work.offer(std::move(work), measurement_bytes);
}

std::string Agent::Impl::http_address() const {
    const Addressing where = addressing();
    const bool is_exact =
        config_.ports.http == 0 || where.http.listen.front().starts_with("unix://");
    return is_exact && !http.empty() ? http.front()->address() : where.http.advertised;
}

AgentFacts Agent::Impl::facts() const {
    AgentFacts facts;
    if (config_.client.enabled) facts.node_id = node_id.text();
    facts.http_address = addressing().http.advertised;
    facts.client_healthy = client && client->registered();
    if (client) facts.client_problem = client->health_problem().value_or("");
    if (!server) return facts;
    facts.server_id = Uuid::from_raw(self()->id())->text();
    facts.server_healthy = server->leader() != 0;
    facts.server_problem = server->health_problem().value_or("");
    facts.log_syncs = server->log_syncs();
    schema::MemberList list = server->members();
    if (list.members().empty()) {  // the server is not in a cluster yet
        auto& own = *list.add_members();
        *own.mutable_server() = *self();
        own.set_status("alive");
    }
    facts.members = members_of(list, config_);
    for (const membership::RemoteServer& other : remote_servers()) {
        const auto member = std::ranges::find(facts.members, other.card.id.text(), &Member::id);
        if (member != facts.members.end()) member->bootstrap_expect = other.card.bootstrap_expect;
    }
    return facts;
}

std::unique_ptr<FileStream> Agent::Impl::read_files(const Uuid& node, FileRequest request,
                                                    FileReceiver receiver) {
    if (!request.region.empty())
        return read_in_region(request.region, opening_for(node, request), std::move(receiver));
    const auto begin = [&](FileReceiver watched) -> std::unique_ptr<FileStream> {
        if (!client || node != node_id) {
            return open_remote_stream(poller, *transport, route_to(node),
                                      opening_for(node, request), std::move(watched));
        }
        LocalFiles files = find_files(request);
        if (!files.directory.empty())
            return read_local_files(poller, std::move(files), request, std::move(watched));
        watched.on_end(
            Error{Errc::not_found, "no files of this allocation are kept here any more"});
        return nullptr;
    };
    return logs->access().read(grant_for(request, {request.token}), std::move(receiver), begin);
}

LocalFiles Agent::Impl::find_files(const FileRequest& request) const {
    if (!client) return {};
    LocalFiles files{client->directories().path_of(request.allocation), {}};
    const bool follows_output = request.follow && request.wanted == FileRequest::Wanted::output;
    if (follows_output && !files.directory.empty())
        files.has_ended = client->engine().watch_end(request.allocation, request.task);
    return files;
}

std::unique_ptr<FileStream> Agent::Impl::execute(const Uuid& node, TaskRequest task_request,
                                                 FileReceiver receiver) {
    if (!task_request.region.empty()) {
        return read_in_region(task_request.region, opening_for(node, task_request),
                              std::move(receiver));
    }
    if (client && node == node_id) {
        execute_locally(task_request, std::move(receiver));
        return nullptr;
    }
    return open_remote_stream(poller, *transport, route_to(node), opening_for(node, task_request),
                              std::move(receiver));
}

Result<schema::JsonValue> Agent::Impl::measure(const TaskRequest& request) {
    using Kind = TaskRequest::Kind;
    if (request.kind == Kind::measure_node) {
        schema::JsonValue stats = host_stats_json(config().alloc_dir());
        stats.set("DeviceStats", client->plugins().device_stats());
        return stats;
    }
    if (request.kind == Kind::measure_allocation)
        return allocation_stats_json(request.allocation, request.task,
                                     client->running_tasks().main_processes(request.allocation),
                                     client->running_tasks().reported_usage(request.allocation));
    if (request.kind != Kind::search_log)
        return schema::to_json_value(usage_history.read(*client, request.allocation, request.task));
    const std::string directory = client->directories().path_of(request.allocation);
    if (directory.empty()) return fail(Errc::not_found, "the node has no files of this allocation");
    return search_log(directory + "/alloc/logs", request.task, request.search)
        .map([](const auto& found) { return schema::to_json_value(found); });
}

void Agent::Impl::execute_locally(const TaskRequest& task_request, FileReceiver receiver) {
    if (!client)
        return receiver.on_end(Error{Errc::not_found, "this agent runs no tasks yet; try again"});
    using Json = schema::JsonValue;
    using Kind = TaskRequest::Kind;
    const auto respond = [receiver](const Result<Json>& result) {
        if (!result) return receiver.on_end(result.error());
        (void)receiver.on_chunk({"", 0, schema::print_json(*result), ""});
        receiver.on_end({});
    };
    if (task_request.kind == Kind::tell_hours) {
        return client->engine().inspect([task_request, respond](const client::Client& engine) {
            const auto state = client::pause_state(engine.allocations(), task_request.allocation,
                                                   task_request.task);
            respond(state.map(
                [](const auto& text) { return Json{Json::Object{{"ScheduleState", text}}}; }));
        });
    }
    if (task_request.kind == Kind::tell_checks) {
        return client->engine().inspect([task_request, respond](const client::Client& engine) {
            // An allocation that has not arrived yet, or whose files were removed, has no results.
            const auto checks = engine.checks(task_request.allocation);
            respond(checks ? checks_json(*checks) : Json{Json::Object{}});
        });
    }
    const bool renews = task_request.kind == Kind::renew_identity;
    if (renews || task_request.kind == Kind::tell_identity) {
        return client->ask_identity(renews, [respond, renews](const Result<StoredJwt>& held) {
            if (!held) return respond(tl::unexpected{held.error()});
            respond(Json{renews ? Json::Object{} : Json::Object{{"Claims", held->claims}}});
        });
    }
    constexpr std::array blocking{Kind::measure_node, Kind::measure_allocation, Kind::node_usage,
                                  Kind::allocation_usage, Kind::search_log};
    if (std::ranges::count(blocking, task_request.kind) == 0)
        return client->engine().execute(task_request, std::move(receiver.on_end));
    if (offer([this, task_request, respond] { respond(measure(task_request)); })) return;
    receiver.on_end(
        Error{Errc::overloaded,
              "too many requests for statistics are waiting on this agent; try again later"});
}

std::unique_ptr<ExecStream> Agent::Impl::run(const Uuid& node, ExecRequest task_request,
                                             CommandReceiver receiver) {
    if (!task_request.region.empty()) {
        const auto to = route_to_region(task_request.region, opening_for(node, task_request));
        if (to) return run_remotely(*to->transport, to->target, to->opening, std::move(receiver));
        CommandOutput last;
        last.failure = to.error();
        receiver.on_output(std::move(last));
        return nullptr;
    }
    const auto begin = [&](CommandReceiver watched) {
        if (client && node == node_id) return client->run(task_request, std::move(watched));
        return run_remotely(*transport, route_to(node), opening_for(node, task_request),
                            std::move(watched));
    };
    return logs->access().run(grant_for(task_request, {task_request.token}), std::move(receiver),
                              begin);
}

io::Target Agent::Impl::route_to(const Uuid& node) const {
    return server ? io::Target{io::Node{node.text()}} : io::Target{io::Address{link->current()}};
}

}  // namespace drover::agent
