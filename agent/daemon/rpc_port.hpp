// An agent's connections to the RPC ports of its cluster, and the way of its requests and streams
// to the servers. An agent with a server listens, and asks that server. Any other agent only dials.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/daemon/own_addresses.hpp"
#include "agent/daemon/port_security.hpp"
#include "agent/daemon/work_queues.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/rpc/node_authentication.hpp"
#include "agent/rpc/reverse_connections.hpp"
#include "agent/rpc/server_link.hpp"
#include "agent/server/server_host.hpp"
#include "agent/streams/stream_route.hpp"

namespace drover::agent {

class RpcPort {
public:
    using OnStream = std::function<void(const std::string& opening, io::Stream)>;

    // `server` is null on an agent without one. The arguments must outlive this object.
    RpcPort(const Config& config, const Uuid& node_id, ServerHost* server, PortSecurity& security)
        : config_{config}, node_id_{node_id}, server_{server}, security_{security} {}

    // ---- for the thread that starts and stops the agent, in this order

    // `on_stream` receives the permitted streams on a transport's thread, until close() returns.
    [[nodiscard]] Result<void> open(const OwnAddresses& own, WorkQueues& work,
                                    const OnStream& on_stream);
    // After this call, the other servers no longer reach this agent's node.
    void close_reverse_connections();
    // Call this after the server has stopped, whose thread uses the transport, and before the
    // server is destroyed, which the transport's handlers use.
    void close();

    // ---- for any thread, after open()

    // These two functions work as in Backend.
    RequestHandle ask(server::RequestPtr request, OnResponse on_response);
    void abandon(RequestHandle handle);
    // Returns the function that sends the client's requests. `observe` sees each response that
    // comes from another agent first.
    [[nodiscard]] AskServer ask_for_client(std::function<void(const schema::Response&)> observe);

    // Returns the next hop of a stream to a node or to another region.
    [[nodiscard]] io::Target route_to(const Uuid& node) const;
    [[nodiscard]] Result<StreamRoute> route_to_region(const std::string& region,
                                                      const std::string& opening) const;
    // Closes the connections over addresses that this machine has lost.
    void moved(const Addressing& where);

    [[nodiscard]] io::Transport& transport() const { return *transport_; }
    // Returns null on an agent with a server.
    [[nodiscard]] ServerLink* link() const { return link_.get(); }

private:
    [[nodiscard]] Result<io::TransportOptions> node_options() const;
    [[nodiscard]] Result<void> open_reverse_connections(const OnStream& on_stream);
    [[nodiscard]] io::TransportHandlers handlers_for(const OnStream& on_stream);
    void peer_event(const io::PeerEvent& event);

    const Config& config_;
    const Uuid node_id_;
    ServerHost* const server_;
    PortSecurity& security_;
    // open() sets these pointers before the transport runs, because its handlers read them.
    std::unique_ptr<ReverseConnections> reverse_connections_;  // only with a server and a client
    std::unique_ptr<io::Transport> transport_;
    std::unique_ptr<NodeAuthenticator> node_authenticator_;  // only on a server with TLS and ACLs
    std::unique_ptr<ServerLink> link_;
};

}  // namespace drover::agent
