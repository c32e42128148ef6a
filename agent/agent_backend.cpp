// The client of this agent, the HTTP API, and what both ask.
#include <utility>

#include "agent/agent_impl.hpp"
#include "agent/api/members.hpp"
#include "agent/api/restoration.hpp"
#include "agent/api/use_json.hpp"
#include "agent/file_readings.hpp"
#include "agent/log.hpp"
#include "agent/node_request.hpp"
#include "agent/remote_command.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "io/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t measurement_bytes = 1024;
constexpr Duration ask_timeout = std::chrono::minutes{11};

server::ResponsePtr failed_response(Errc code, std::string message) {
    auto response = std::make_shared<schema::Response>();
    response->mutable_failure()->set_code(static_cast<std::uint32_t>(code));
    response->mutable_failure()->set_message(std::move(message));
    return response;
}

}  // namespace

Result<void> Agent::Impl::start_client() {
    if (!config_.client.enabled) return {};
    if (config_.client.drain_on_shutdown && !config_.leave_on_terminate &&
        !config_.leave_on_interrupt) {
        log(LogLevel::warn, "agent",
            "client.drain_on_shutdown has no effect; set leave_on_terminate or leave_on_interrupt");
    }
    ClientHost::AskServer ask_server;
    if (server) {
        ask_server = [this](const client::RequestPtr& request, Duration,
                            const ClientHost::Reply& reply) {
            server->ask(request,
                        [reply](server::ResponsePtr response) { reply(std::move(response), {}); });
        };
    } else {
        ask_server = [this](const client::RequestPtr& request, Duration timeout,
                            const ClientHost::Reply& reply) {
            link->ask(request, timeout,
                      [reply](server::ResponsePtr response, std::string reason, bool) {
                          reply(std::move(response), std::move(reason));
                      });
        };
    }
    auto open_data = [this](const Uuid& node, const Uuid& allocation, io::StreamHandlers handlers) {
        const FileRequest kept{.allocation = allocation, .wanted = FileRequest::Wanted::kept};
        return transport->open_stream(way_to(node), opening_for(node, kept), std::move(handlers));
    };
    auto started = ClientHost::start(config_, addressing().http.advertised, std::move(ask_server),
                                     std::move(open_data));
    if (!started) return tl::unexpected{started.error()};
    client = std::move(*started);
    return {};
}

Result<void> Agent::Impl::start_http() {
    api = std::make_unique<Api>(*this);
    for (const auto& where : addressing().http.listen) {
        io::HttpServerOptions options;
        options.listen = where;
        options.body_bytes_of_path["/v1/operator/snapshot"] = snapshot_bytes_max;
        auto started = io::HttpServer::start(
            std::move(options), [this](io::HttpRequest request, io::HttpResponder responder) {
                api->handle(std::move(request), std::move(responder));
            });
        if (!started) return tl::unexpected{started.error()};
        http.push_back(std::move(*started));
    }
    return {};
}

Backend::Asked Agent::Impl::ask(server::RequestPtr request, OnResponse on_response) {
    if (server) return server->ask(std::move(request), std::move(on_response));
    return link->ask(std::move(request), ask_timeout,
                     [on_response = std::move(on_response)](
                         server::ResponsePtr response, const std::string& reason, bool never_sent) {
                         if (response) {
                             on_response(std::move(response));
                         } else {
                             on_response(failed_response(
                                 never_sent ? Errc::internal : Errc::unknown_outcome, reason));
                         }
                     });
}

void Agent::Impl::abandon(Asked asked) {
    if (server) {
        server->abandon(asked);
    } else {
        link->abandon(asked);
    }
}

Uuid Agent::Impl::mint() {
    const std::lock_guard lock{prng_mutex};
    return Uuid::mint(io::wall_now(), prng);
}

bool Agent::Impl::offer(std::function<void()> work) {
    return measuring.offer(std::move(work), measurement_bytes);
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
    if (!server) return facts;
    facts.server_id = Uuid::from_raw(self()->id())->text();
    facts.server_healthy = server->leader() != 0;
    facts.log_syncs = server->log_syncs();
    schema::MemberList list = server->members();
    if (list.members().empty()) {  // it waits for its cluster
        auto& own = *list.add_members();
        *own.mutable_server() = *self();
        own.set_status("alive");
    }
    facts.members = members_of(list, config_);
    return facts;
}

std::unique_ptr<Reading> Agent::Impl::read_files(const Uuid& node, FileRequest request,
                                                 FileReceiver receiver) {
    if (client && node == node_id) {
        LocalFiles files = find_files(request);
        if (!files.directory.empty())
            return read_local_files(rounds, std::move(files), std::move(request),
                                    std::move(receiver));
        receiver.on_end(
            Error{Errc::not_found, "no files of this allocation are kept here any more"});
        return nullptr;
    }
    return ask_remotely(rounds, *transport, way_to(node), opening_for(node, request),
                        std::move(receiver));
}

LocalFiles Agent::Impl::find_files(const FileRequest& request) const {
    if (!client) return {};
    LocalFiles files{client->allocation_directory(request.allocation), {}};
    const bool follows_output = request.follow && request.wanted == FileRequest::Wanted::output;
    if (follows_output && !files.directory.empty())
        files.has_ended = client->watch_end(request.allocation, request.task);
    return files;
}

std::unique_ptr<Reading> Agent::Impl::fulfil(const Uuid& node, TaskWish wish,
                                             FileReceiver receiver) {
    if (client && node == node_id) {
        fulfil_here(wish, std::move(receiver));
        return nullptr;
    }
    return ask_remotely(rounds, *transport, way_to(node), opening_for(node, wish),
                        std::move(receiver));
}

void Agent::Impl::fulfil_here(const TaskWish& wish, FileReceiver receiver) {
    if (!client)
        return receiver.on_end(Error{Errc::not_found, "this agent runs no tasks yet; try again"});
    if (wish.kind == TaskWish::Kind::tell_hours) {
        return client->tell_hours(wish, [receiver](const Result<std::string>& told) {
            if (!told) return receiver.on_end(told.error());
            FileChunk chunk;
            chunk.bytes = schema::print_json(schema::JsonValue::Object{{"ScheduleState", *told}});
            (void)receiver.on_chunk(chunk);
            receiver.on_end({});
        });
    }
    const bool of_node = wish.kind == TaskWish::Kind::measure_node;
    if (!of_node && wish.kind != TaskWish::Kind::measure_allocation)
        return client->fulfil(wish, std::move(receiver.on_end));
    const auto on_end = receiver.on_end;
    const bool taken = offer([this, wish, of_node, receiver = std::move(receiver)] {
        FileChunk told;
        told.bytes = schema::print_json(
            of_node ? use_of_host()
                    : use_of_allocation(wish.allocation, wish.task,
                                        client->main_processes(wish.allocation)));
        (void)receiver.on_chunk(told);
        receiver.on_end({});
    });
    if (taken) return;
    on_end(Error{Errc::overloaded,
                 "too many requests for statistics are waiting on this agent; try again later"});
}

std::unique_ptr<RunningCommand> Agent::Impl::run(const Uuid& node, CommandWish wish,
                                                 CommandReceiver receiver) {
    if (client && node == node_id) return client->run(std::move(wish), std::move(receiver));
    return run_remotely(*transport, way_to(node), opening_for(node, wish), std::move(receiver));
}

io::Target Agent::Impl::way_to(const Uuid& node) const {
    return server ? io::Target{io::Node{node.text()}} : io::Target{io::Address{link->current()}};
}

}  // namespace drover::agent
