// A server's dealings on the serf port: it founds or joins a cluster, admits newcomers, and reaches
// other regions. On an agent without a server, the port is never opened.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/api/http/backend.hpp"
#include "agent/daemon/own_addresses.hpp"
#include "agent/daemon/port_security.hpp"
#include "agent/rpc/gossip_key_requests.hpp"
#include "agent/server/membership/join.hpp"
#include "agent/server/server_host.hpp"
#include "io/transport/dialer.hpp"

namespace drover::agent {

class SerfPort {
public:
    // The handshake's threads use these until close() returns.
    struct Outputs {
        io::Transport* rpc_transport{};  // the server is started with it
        std::function<void(const std::string& opening, io::Stream)> on_stream;
        ServerHost::OnHalt on_halt;
    };

    // `server` is null on an agent without one. It is given callbacks that point to this object, so
    // it must be destroyed first, but after close(). The other arguments must outlive this object.
    SerfPort(const Config& config, ServerHost* server, const OwnAddresses& addresses,
             const PortSecurity& security);

    // ---- for the thread that starts and stops the agent

    // Starts the server, either at once or when the handshake has found its cluster.
    [[nodiscard]] Result<void> open(Outputs outputs);
    // Call this before the server stops, because the handshake may still start it.
    void close();

    // ---- for any thread, after open()

    // These three implement the functions of Backend.
    [[nodiscard]] Result<JoinOutcome> join_servers(const std::vector<std::string>& configured);
    bool spread_force_leave(const std::string& name, bool prunes);
    [[nodiscard]] Result<GossipKeyReport> apply_key_request(const GossipKeyRequest& key_request);

    // Greets the servers at these serf addresses too, from now on.
    void greet(const std::vector<std::string>& addresses);
    // Sends the server's new addresses to the others.
    void moved();
    // Returns the servers of the other regions. This function needs a server.
    [[nodiscard]] std::vector<membership::RemoteServer> remote_servers() const;

private:
    [[nodiscard]] membership::Card card() const;
    [[nodiscard]] Result<void> start_join();
    [[nodiscard]] Result<void> run_start_join(const Addressing& where) const;
    [[nodiscard]] std::string non_member_warning(const io::DialResults& meetings) const;
    void add_region_handlers(JoinHandlers& handlers);
    void answer_regions_calls();
    void found(const std::vector<membership::Card>& founders);
    void admit(const membership::Card& newcomer);
    void greeted(const membership::Card& from);

    const Config& config_;
    ServerHost* const server_;
    const OwnAddresses& addresses_;
    const PortSecurity& security_;
    Outputs outputs_;
    // Maps the Raft id of a server in another cluster to the time of its first handshake, or to
    // nullopt once the warning is logged. Only the handshake thread uses this map.
    std::map<std::uint64_t, std::optional<Instant>> foreign_servers_;
    std::unique_ptr<Join> join_;  // also null on a dev agent that did not get the port
};

}  // namespace drover::agent
