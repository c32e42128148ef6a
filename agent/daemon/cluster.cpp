// Connects the agent to a cluster: builds the server's metadata, opens the transport and starts the
// join handshake.
#include <algorithm>
#include <utility>

#include "agent/config/release.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "agent/rpc/known_servers.hpp"
#include "agent/server/migration_token.hpp"
#include "engine/membership/admission.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "io/disk/id_file.hpp"

namespace drover::agent {

Result<void> Agent::Impl::describe_server() {
    if (!config_.server.enabled) return {};
    if (auto guarded = guard_raft_version(config_); !guarded) return guarded;
    const auto identity = load_server_identity(config_.server_dir());
    if (!identity) return tl::unexpected{identity.error()};
    const Addressing where = addressing();
    auto info = std::make_shared<schema::ServerInfo>();
    info->set_raft_id(identity->raft_id);
    info->set_id(identity->id.raw());
    info->set_name(config_.name + "." + config_.region);
    info->set_address(where.rpc.advertised);
    info->set_serf_address(where.serf.advertised);
    info->set_http_address(where.http.advertised);
    info->set_region(config_.region);
    info->set_datacenter(config_.datacenter);
    info->set_release(std::string{release});
    info->set_raft_protocol(config_.server.raft_protocol);
    info->set_schedulers(config_.server.num_schedulers);
    self_ = std::move(info);
    auto opened = ServerHost::open(config_, self_, on_halt);
    if (!opened) return tl::unexpected{opened.error()};
    server = std::move(*opened);
    serve_migration_token_checks(server->front_end());
    answer_regions_calls();
    return {};
}

NodeService::Local Agent::Impl::local_services() {
    NodeService::Local here;
    here.find_files = [this](const FileRequest& request) { return find_files(request); };
    here.execute = [this](const TaskRequest& task_request, FileReceiver receiver) {
        execute_locally(task_request, std::move(receiver));
    };
    here.run = [this](ExecRequest task_request,
                      CommandReceiver receiver) -> std::unique_ptr<ExecStream> {
        if (client) return client->run(std::move(task_request), std::move(receiver));
        CommandOutput last;
        last.failure = Error{Errc::not_found, "this agent runs no tasks yet; try again"};
        receiver.on_output(std::move(last));
        return nullptr;
    };
    here.ask = [this](server::RequestPtr request, OnResponse on_response) {
        return ask(std::move(request), std::move(on_response));
    };
    here.abandon = [this](RequestHandle handle) { abandon(handle); };
    here.route_to_region = [this](const std::string& region, const std::string& opening) {
        return route_to_region(region, opening);
    };
    here.inspector = &inspector;
    here.checks_access = config_.security.acl.enabled;
    return here;
}

// Returns the transport options of a client node. The node sends its secret only over TLS.
Result<io::TransportOptions> Agent::Impl::node_options() {
    io::TransportOptions options = dial_options(AgentPort::rpc);
    options.self.node = node_id.text();
    if (!options.tls) return options;
    const auto secret = load_identity(config_.client_dir() + "/secret-id",
                                      "restore it, or remove it to register a new node");
    if (!secret) return tl::unexpected{secret.error()};
    options.self.proof = secret->text();
    return options;
}

Result<void> Agent::Impl::start_reverse_connections() {
    if (!server || !config_.client.enabled || config_.dev_mode) return {};
    auto options = node_options();
    if (!options) return tl::unexpected{options.error()};
    auto started = ReverseConnections::start(
        std::move(*options),
        [this](const io::Peer& from, const std::string& opening, io::Stream stream) {
            if (allows(from, PeerAction::open_stream))
                logs->serve(*transport, opening, std::move(stream));
        });
    if (!started) return tl::unexpected{started.error()};
    reverse_connections = std::move(*started);
    return {};
}

Result<void> Agent::Impl::start_transport() {
    const std::string local_node = config_.client.enabled ? node_id.text() : std::string{};
    logs = std::make_unique<NodeService>(poller, local_node, local_services(), server != nullptr);
    if (auto started = start_reverse_connections(); !started) return started;
    auto chosen =
        server ? Result<io::TransportOptions>{dial_options(AgentPort::rpc)} : node_options();
    if (!chosen) return tl::unexpected{chosen.error()};
    io::TransportOptions options = std::move(*chosen);
    if (server) {
        options.self.node = Uuid::from_raw(self_->id())->text();
        options.self.address = self_->address();
        options.listen = addressing().rpc.listen.front();
    }
    // Nodes are authenticated only if ACLs are enabled. Without ACLs the engine checks no node
    // secret, and a stream carries no token.
    const bool authenticates_nodes = server && options.tls && config_.security.acl.enabled;
    options.doubts_identities = authenticates_nodes;
    io::TransportHandlers handlers;
    handlers.on_message = [this](const io::Peer& from, io::Lane, std::string bytes) {
        if (!allows(from, PeerAction::send_peer_message)) return;
        const auto id = Uuid::from_text(from.node);
        if (server && id)
            server->message(membership::raft_id_of(*id), from.address, std::move(bytes));
    };
    handlers.on_request = [this](const io::Peer& from, std::string bytes,
                                 const io::Responder& responder) {
        if (!allows(from, server ? PeerAction::send_request : PeerAction::name_servers)) return;
        if (server) return server->request(from, std::move(bytes), responder);
        link->told(bytes);
        responder.respond({});
    };
    handlers.on_drained = [this] {
        if (server) server->drained();
    };
    handlers.on_stream = [this](const io::Peer& from, const std::string& opening,
                                io::Stream stream) {
        if (!allows(from, PeerAction::open_stream)) return;
        logs->serve(*transport, opening, std::move(stream));
    };
    handlers.on_peer = [this](const io::PeerEvent& event) { peer_event(event); };
    auto opened = io::Transport::open(std::move(options), std::move(handlers));
    if (!opened) return tl::unexpected{opened.error()};
    // The handlers use `transport`, so it must be set before they run.
    transport = std::move(*opened);
    if (authenticates_nodes) {
        node_authenticator = std::make_unique<NodeAuthenticator>(
            *transport, [this](server::RequestPtr request, OnResponse on_response) {
                server->ask(std::move(request), std::move(on_response));
            });
    }
    if (!server) {
        KnownServers known{config_.client_dir() + "/servers", addressing().servers};
        auto remembered = known.load();
        const auto remember = [this, known](std::vector<std::string> named) {
            (void)offer([known, named = std::move(named)] { known.save(named); });
        };
        link = std::make_unique<ServerLink>(*transport, addressing().servers, std::move(remembered),
                                            remember);
    }
    transport->run();
    return {};
}

void Agent::Impl::peer_event(const io::PeerEvent& event) {
    if (server) server->peer_event(event);
    if (link) link->peer_event(event);
    if (node_authenticator) node_authenticator->peer_event(event);
    if (reverse_connections) reverse_connections->peer_event(event);
    if (const auto* rejected = std::get_if<io::ConnectionRejected>(&event))
        rejection_log.rejected(rejected->remote, rejected->reason);
}

Result<void> Agent::Impl::start_server() {
    if (!server) return {};
    const Addressing where = addressing();
    const membership::FirstStep first =
        membership::first_step(server->has_state(), config_.server.bootstrap_expect,
                               !where.start_join.empty() || !where.retry_join.empty());
    if (first == membership::FirstStep::resume) {
        if (auto started = server->start({}, *transport); !started) return started;
        return start_join();
    }
    if (first == membership::FirstStep::bootstrap) {
        if (auto started = server->start({self()}, *transport); !started) return started;
        const auto joinable = start_join();
        if (joinable || !config_.dev_mode) return joinable;
        // This is not an error: several dev agents may share a machine, and only one gets the serf
        // port.
        log(LogLevel::info, "server.join",
            "this dev agent cannot join other regions: " + joinable.error().message);
        return {};
    }
    if (auto started = start_join(); !started) return started;
    return run_start_join(where);
}

membership::Card Agent::Impl::card() const {
    const std::uint32_t level = config_.server.supported_feature_level;
    return membership::card_of(*self(), config_.server.bootstrap_expect,
                               server->has_state() || server->running(), state::oldest_level,
                               level != 0 ? level : state::newest_level);
}

Result<void> Agent::Impl::start_join() {
    const Addressing where = addressing();
    membership::Config handshake;
    handshake.self = card();
    handshake.join_addresses = where.start_join;
    handshake.join_addresses.insert(handshake.join_addresses.end(), where.retry_join.begin(),
                                    where.retry_join.end());
    handshake.retry_interval = config_.server.join.retry_interval;
    JoinHandlers handlers;
    handlers.on_decided = [this](const std::vector<membership::Card>& founders) {
        found(founders);
    };
    handlers.on_newcomer = [this](const membership::Card& newcomer) { admit(newcomer); };
    handlers.on_card = [this](const membership::Card& known) {
        server->said(known.raft_id, known.peer_address, known.told_at_ns);
    };
    handlers.on_greeting = [this](const membership::Card& from) { greeted(from); };
    handlers.is_of_region = [this](const io::Peer& peer) {
        return rights.check(peer, PeerAction::join).has_value();
    };
    add_region_handlers(handlers);
    const auto regions =
        std::make_shared<OtherRegions>(config_.server_dir() + "/other-regions", handshake.self);
    io::TransportOptions options = options_for(AgentPort::serf);
    options.listen = where.serf.listen.front();
    auto started =
        Join::start(std::move(options), gossip_keyring, std::move(handshake),
                    config_.server_dir() + "/join-promise", regions, std::move(handlers));
    if (!started) return tl::unexpected{started.error()};
    join = std::move(*started);
    server->regions().connect(join.get());
    server->on_membership(
        [this](bool member) { member ? join->became_member() : join->lost_membership(); });
    return {};
}

io::TransportOptions Agent::Impl::dial_options(AgentPort port) {
    io::TransportOptions options = options_for(port);
    options.self.lane = io::Lane::general;
    options.self.region = config_.region;
    options.self.node = mint().text();
    options.self.release = release;
    options.self.protocol_min = options.self.protocol_max = protocol_version;
    return options;
}

// Implements start_join, which fails if no listed server responds. The first server of a cluster
// must use retry_join instead.
Result<void> Agent::Impl::run_start_join(const Addressing& where) {
    if (where.start_join.empty()) return {};
    const auto results = io::dial(
        dial_options(AgentPort::serf),
        {where.start_join, io::DialPlan::Until::one_answers, config_.server.join.retry_interval});
    if (!results) return tl::unexpected{results.error()};
    const auto met = io::any_answer(*results);
    if (met) return {};
    return fail(Errc::not_found, "start_join: this server could not join any other server (" +
                                     met.error().message +
                                     "); start one of these servers first, or write retry_join "
                                     "(-retry-join), which keeps retrying");
}

// Implements retry_max: an agent that is not in a cluster yet gives up after that many rounds.
Result<void> Agent::Impl::limit_joining() {
    const JoinBlock& block = server ? config_.server.join : config_.client.join;
    const Addressing where = addressing();
    const auto& addresses = server ? where.retry_join : where.servers;
    if (block.retry_max == 0 || addresses.empty() || !where.sources.empty() ||
        (server && server->has_state()))
        return {};
    auto dialer = io::Dialer::start(
        dial_options(server ? AgentPort::serf : AgentPort::rpc),
        {addresses, io::DialPlan::Until::one_answers, block.retry_interval, block.retry_max},
        [this, rounds = block.retry_max](const io::DialResults& results) {
            const auto met = io::any_answer(results);
            if (met) return;
            halt("retry_join: no server answered in " + std::to_string(rounds) +
                 " rounds, as many as retry_max allows: " + met.error().message);
        });
    if (!dialer) return tl::unexpected{dialer.error()};
    join_limit = std::move(*dialer);
    return {};
}

Result<void> Agent::Impl::start_discovery() {
    const auto use_servers = [this](const std::vector<std::string>& addresses) {
        if (join) join->greet(addresses);
        if (link && !link->has_server()) link->turn_to(addresses);
    };
    std::function<Result<void>()> read_platform;
    if (client && client->node().lacks_platform())
        read_platform = [this] { return client->node().retry_platform(); };
    discovery = std::make_unique<DiscoveryHost>(
        config_,
        DiscoveryHost::Agent{[this] { return addressing(); },
                             [this] { return server ? server->leader() != 0 : link->has_server(); },
                             use_servers, [this](const std::string& reason) { halt(reason); },
                             read_platform},
        poller);
    return {};
}

void Agent::Impl::found(const std::vector<membership::Card>& founders) {
    if (auto started = server->start(membership::first_voters(founders), *transport); !started)
        on_halt(started.error().message);
}

void Agent::Impl::admit(const membership::Card& newcomer) {
    auto request = membership::admission_request(newcomer, server->servers());
    if (!request) return;
    request->set_request_id(mint().raw());
    server->front_end().ask_as_server(
        std::move(*request), [name = newcomer.name](const server::ResponsePtr& response) {
            if (response->has_failure()) {
                log(LogLevel::warn, "server.join",
                    name + " was not admitted: " + response->failure().message());
            }
        });
}

}  // namespace drover::agent
