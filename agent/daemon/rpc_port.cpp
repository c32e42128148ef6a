#include "agent/daemon/rpc_port.hpp"

#include <utility>

#include "agent/rpc/known_servers.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/membership/membership.hpp"
#include "engine/schema/objects/failure.hpp"
#include "io/disk/id_file.hpp"

namespace drover::agent {
namespace {

constexpr Duration ask_timeout = std::chrono::minutes{11};

}  // namespace

// Returns the transport options of a client node. The node sends its secret only over TLS.
Result<io::TransportOptions> RpcPort::node_options() const {
    io::TransportOptions options = security_.dial_options(AgentPort::rpc);
    options.self.node = node_id_.text();
    if (!options.tls) return options;
    const auto secret = load_identity(config_.client_dir() + "/secret-id",
                                      "restore it, or remove it to register a new node");
    if (!secret) return tl::unexpected{secret.error()};
    options.self.proof = secret->text();
    return options;
}

Result<void> RpcPort::open_reverse_connections(const OnStream& on_stream) {
    if (!server_ || !config_.client.enabled || config_.dev_mode) return {};
    auto options = node_options();
    if (!options) return tl::unexpected{options.error()};
    auto started = ReverseConnections::start(
        std::move(*options),
        [this, on_stream](const io::Peer& from, const std::string& opening, io::Stream stream) {
            if (security_.allows(from, PeerAction::open_stream))
                on_stream(opening, std::move(stream));
        });
    if (!started) return tl::unexpected{started.error()};
    reverse_connections_ = std::move(*started);
    return {};
}

io::TransportHandlers RpcPort::handlers_for(const OnStream& on_stream) {
    io::TransportHandlers handlers;
    handlers.on_message = [this](const io::Peer& from, io::Lane, std::string bytes) {
        if (!security_.allows(from, PeerAction::send_peer_message)) return;
        const auto id = Uuid::from_text(from.node);
        if (server_ && id)
            server_->message(membership::raft_id_of(*id), from.address, std::move(bytes));
    };
    handlers.on_request = [this](const io::Peer& from, std::string bytes,
                                 const io::Responder& responder) {
        if (!security_.allows(from, server_ ? PeerAction::send_request : PeerAction::name_servers))
            return;
        if (server_) return server_->request(from, std::move(bytes), responder);
        link_->told(bytes);
        responder.respond({});
    };
    handlers.on_drained = [this] {
        if (server_) server_->drained();
    };
    handlers.on_stream = [this, on_stream](const io::Peer& from, const std::string& opening,
                                           io::Stream stream) {
        if (!security_.allows(from, PeerAction::open_stream)) return;
        on_stream(opening, std::move(stream));
    };
    handlers.on_peer = [this](const io::PeerEvent& event) { peer_event(event); };
    return handlers;
}

Result<void> RpcPort::open(const OwnAddresses& own, WorkQueues& work, const OnStream& on_stream) {
    const Addressing where = own.current();
    if (auto started = open_reverse_connections(on_stream); !started) return started;
    auto chosen = server_ ? Result<io::TransportOptions>{security_.dial_options(AgentPort::rpc)}
                          : node_options();
    if (!chosen) return tl::unexpected{chosen.error()};
    io::TransportOptions options = std::move(*chosen);
    if (server_) {
        options.self.node = Uuid::from_raw(own.self()->id())->text();
        options.self.address = own.self()->address();
        options.listen = where.rpc.listen.front();
    }
    // Nodes are authenticated only if ACLs are enabled. Without ACLs the engine checks no node
    // secret, and a stream carries no token.
    const bool authenticates_nodes = server_ && options.tls && config_.security.acl.enabled;
    options.doubts_identities = authenticates_nodes;
    auto opened = io::Transport::open(std::move(options), handlers_for(on_stream));
    if (!opened) return tl::unexpected{opened.error()};
    transport_ = std::move(*opened);
    if (authenticates_nodes) {
        node_authenticator_ = std::make_unique<NodeAuthenticator>(
            *transport_, [this](server::RequestPtr request, OnResponse on_response) {
                server_->ask(std::move(request), std::move(on_response));
            });
    }
    if (!server_) {
        KnownServers known{config_.client_dir() + "/servers", where.servers};
        auto remembered = known.load();
        const auto remember = [&work, known](std::vector<std::string> named) {
            (void)work.offer([known, named = std::move(named)] { known.save(named); });
        };
        link_ = std::make_unique<ServerLink>(*transport_, where.servers, std::move(remembered),
                                             remember);
    }
    transport_->run();
    return {};
}

void RpcPort::close_reverse_connections() {
    if (reverse_connections_) reverse_connections_->stop();
}

void RpcPort::close() {
    if (node_authenticator_) node_authenticator_->stop();
    // reset() would clear the pointer first, while the thread that the destructor joins reads it.
    std::default_delete<io::Transport>{}(transport_.get());
    (void)transport_.release();  // NOLINT(bugprone-unused-return-value): it is deleted
    node_authenticator_.reset();
}

void RpcPort::peer_event(const io::PeerEvent& event) {
    if (server_) server_->peer_event(event);
    if (link_) link_->peer_event(event);
    if (node_authenticator_) node_authenticator_->peer_event(event);
    if (reverse_connections_) reverse_connections_->peer_event(event);
    if (const auto* rejected = std::get_if<io::ConnectionRejected>(&event))
        security_.log_rejection(*rejected);
}

void RpcPort::moved(const Addressing& where) {
    transport_->moved(server_ ? where.rpc.advertised : std::string{});
}

// ---- requests and streams

RequestHandle RpcPort::ask(server::RequestPtr request, OnResponse on_response) {
    if (server_) {
        const io::Wake wake = server_->queries().wake_for(*request);
        return server_->ask(std::move(request), std::move(on_response), wake);
    }
    return link_->ask(
        std::move(request), ask_timeout,
        [on_response = std::move(on_response)](server::ResponsePtr response,
                                               const std::string& reason, bool never_sent) {
            if (response) {
                on_response(std::move(response));
            } else {
                on_response(schema::failed_response(
                    {never_sent ? Errc::internal : Errc::unknown_outcome, reason}));
            }
        });
}

void RpcPort::abandon(RequestHandle handle) {
    if (server_) {
        server_->abandon(handle);
    } else {
        link_->abandon(handle);
    }
}

AskServer RpcPort::ask_for_client(std::function<void(const schema::Response&)> observe) {
    if (server_) {
        return [this](const RequestPtr& request, Duration, const OnReply& reply) {
            const RequestHandle handle = server_->ask(
                request, [reply](ResponsePtr response) { reply(std::move(response), {}); });
            return [this, handle] { abandon(handle); };
        };
    }
    return [this, observe = std::move(observe)](const RequestPtr& request, Duration timeout,
                                                const OnReply& reply) {
        const RequestHandle handle = link_->ask(
            request, timeout, [reply, observe](ResponsePtr response, std::string reason, bool) {
                if (response) observe(*response);
                reply(std::move(response), std::move(reason));
            });
        return [this, handle] { abandon(handle); };
    };
}

io::Target RpcPort::route_to(const Uuid& node) const {
    return server_ ? io::Target{io::Node{node.text()}} : io::Target{io::Address{link_->current()}};
}

Result<StreamRoute> RpcPort::route_to_region(const std::string& region,
                                             const std::string& opening) const {
    if (server_) return server_->regions().route_stream(region, opening);
    return StreamRoute{transport_.get(), io::Address{link_->current()},
                       opening_for_region(region, opening)};
}

}  // namespace drover::agent
