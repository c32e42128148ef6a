// The components of a running agent. agent.cpp starts and stops them, cluster.cpp connects the
// agent to a cluster, and backend.cpp serves the HTTP API.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "agent/api/api.hpp"
#include "agent/api/http/agent_operations.hpp"
#include "agent/api/http/backend.hpp"
#include "agent/client/client_host.hpp"
#include "agent/client/usage_history.hpp"
#include "agent/config/addresses.hpp"
#include "agent/daemon/agent.hpp"
#include "agent/discovery/discovery_host.hpp"
#include "agent/dns/dns_server.hpp"
#include "agent/log/rate_limited.hpp"
#include "agent/rpc/certificate.hpp"
#include "agent/rpc/gossip_key_requests.hpp"
#include "agent/rpc/node_authentication.hpp"
#include "agent/rpc/peer_rights.hpp"
#include "agent/rpc/reverse_connections.hpp"
#include "agent/rpc/server_link.hpp"
#include "agent/server/membership/gossip_keyring.hpp"
#include "agent/server/membership/join.hpp"
#include "agent/server/membership/other_regions.hpp"
#include "agent/server/server_host.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/inspector.hpp"
#include "agent/streams/node_service.hpp"
#include "engine/schema/json_value.hpp"
#include "io/http/http_server.hpp"
#include "io/net/interface_watch.hpp"
#include "io/os/files/posix.hpp"
#include "io/runtime/poller.hpp"
#include "io/runtime/worker_pool.hpp"
#include "io/transport/dialer.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

constexpr std::uint32_t protocol_version = 1;
constexpr std::size_t measurements_bytes_max = std::size_t{64} << 10;  // the size of a worker queue

struct Agent::Impl : Backend, AgentOperations, TaskOperations, GossipKeyManager, Inspectable {
    Impl(Config addresses, OnHalt halt) : config_{std::move(addresses)}, on_halt{std::move(halt)} {}
    ~Impl() override;

    [[nodiscard]] Result<void> start();
    [[nodiscard]] Result<void> prepare_directories();
    [[nodiscard]] Result<void> choose_addresses();
    [[nodiscard]] Result<void> load_secrets();
    [[nodiscard]] Result<void> describe_server();
    [[nodiscard]] NodeService::Local local_services();
    [[nodiscard]] Result<io::TransportOptions> node_options();
    [[nodiscard]] Result<void> start_reverse_connections();
    [[nodiscard]] Result<void> start_transport();
    [[nodiscard]] Result<void> start_server();
    [[nodiscard]] Result<void> start_join();
    [[nodiscard]] Result<void> run_start_join(const Addressing& where);
    [[nodiscard]] Result<void> start_client();
    [[nodiscard]] Result<void> start_inspector();
    [[nodiscard]] Result<void> start_http();
    [[nodiscard]] Result<void> start_dns();
    [[nodiscard]] Result<void> limit_joining();
    [[nodiscard]] Result<void> start_discovery();
    void watch_interfaces();

    [[nodiscard]] std::string non_member_warning(const io::DialResults& meetings) const;
    void add_region_handlers(JoinHandlers& handlers);
    [[nodiscard]] std::vector<membership::RemoteServer> remote_servers() const;
    [[nodiscard]] Result<StreamRoute> route_to_region(const std::string& region,
                                                      const std::string& opening) const;
    std::unique_ptr<FileStream> read_in_region(const std::string& region,
                                               const std::string& opening, FileReceiver receiver);
    void answer_regions_calls();
    // Returns the TLS, gossip key and limit options for a transport that listens on or dials this
    // port.
    [[nodiscard]] io::TransportOptions options_for(AgentPort port) const;
    // Adds a handshake with a random node id, as for a connection that only probes a server.
    [[nodiscard]] io::TransportOptions dial_options(AgentPort port);
    // Checks whether the peer may perform the action, and logs a rejection.
    [[nodiscard]] bool allows(const io::Peer& peer, PeerAction act);

    void found(const std::vector<membership::Card>& founders);
    void admit(const membership::Card& newcomer);
    void greeted(const membership::Card& from);
    void peer_event(const io::PeerEvent& event);
    void interfaces_changed(const io::Interfaces& now);
    void halt(const std::string& reason) const;

    // These functions return the currently advertised values, which change with the machine's
    // addresses.
    [[nodiscard]] Addressing addressing() const;
    [[nodiscard]] server::ServerInfoPtr self() const;
    [[nodiscard]] membership::Card card() const;

    RequestHandle ask(server::RequestPtr request, OnResponse on_response) override;
    void abandon(RequestHandle handle) override;
    [[nodiscard]] bool queue_requests(const std::function<void()>& handle) override;
    void serve_queued() override;
    [[nodiscard]] const Config& config() const override { return *current_config; }
    [[nodiscard]] Result<void> reload() override;
    bool spread_force_leave(const std::string& name, bool prunes) override;
    [[nodiscard]] std::string http_address() const;
    [[nodiscard]] AgentFacts facts() const override;
    [[nodiscard]] Uuid mint() override;
    [[nodiscard]] Result<JoinOutcome> join_servers(
        const std::vector<std::string>& addresses) override;
    [[nodiscard]] Result<GossipKeyReport> apply_key_request(
        const GossipKeyRequest& key_request) override;
    [[nodiscard]] bool offer(std::function<void()> work) override;
    [[nodiscard]] bool offer_parsing(std::function<void()> work) override;
    [[nodiscard]] Poller& shared_poller() override { return poller; }
    [[nodiscard]] bool offer_serf_work(std::function<void()> work) override;
    std::unique_ptr<FileStream> read_files(const Uuid& node, FileRequest request,
                                           FileReceiver receiver) override;
    std::unique_ptr<FileStream> execute(const Uuid& node, TaskRequest task_request,
                                        FileReceiver receiver) override;
    [[nodiscard]] LocalFiles find_files(const FileRequest& request) const;
    [[nodiscard]] Result<schema::JsonValue> measure(const TaskRequest& request);
    void execute_locally(const TaskRequest& task_request, FileReceiver receiver);
    std::unique_ptr<ExecStream> run(const Uuid& node, ExecRequest task_request,
                                    CommandReceiver receiver) override;
    [[nodiscard]] io::Target route_to(const Uuid& node) const;

    Config config_;  // the configuration at startup
    LoadConfig load_config;
    std::mutex reload_mutex;
    // One entry for each reload that changed the files. Old entries are kept because a request may
    // still be reading them.
    std::vector<std::unique_ptr<const Config>> reloaded_configs;
    std::atomic<const Config*> current_config{&config_};
    OnHalt on_halt;
    std::string dev_directory;  // a private temporary directory, removed at shutdown
    Uuid node_id;
    drivers::UniqueFd nomad_lock;      // keeps Nomad's client from starting beside this one
    io::Interfaces interfaces;         // owned by the interface watch's strand once it runs
    mutable std::mutex address_mutex;  // guards what this agent says about itself
    Addressing addressing_;
    server::ServerInfoPtr self_;
    std::vector<std::string> scheduler_types = all_scheduler_types();
    std::vector<SchedulerPool::Worker> scheduler_workers;
    // Maps the Raft id of a server in another cluster to the time of its first handshake, or to
    // nullopt once the warning is logged. Only the handshake thread uses this map.
    std::map<std::uint64_t, std::optional<Instant>> foreign_servers;

    // The components are listed in construction order, and are destroyed in reverse order.
    Poller poller;  // log readers use the poller, and may outlive it
    const PeerRights rights{config_.region, config_.security.tls.verify_server_hostname};
    RateLimitedLog rejection_log{"rpc"};
    std::unique_ptr<AgentCertificate> certificate;  // null without TLS
    std::shared_ptr<GossipKeyring> gossip_keyring;  // null without a gossip key
    std::unique_ptr<ServerHost> server;
    std::unique_ptr<NodeService> logs;
    std::unique_ptr<ReverseConnections>
        reverse_connections;  // only on an agent that is both server and client
    std::unique_ptr<io::Transport> transport;
    std::unique_ptr<NodeAuthenticator> node_authenticator;  // only on a server with TLS and ACLs
    std::unique_ptr<ServerLink> link;
    std::unique_ptr<Join> join;
    std::unique_ptr<ClientHost> client;
    struct Inspecting;
    std::unique_ptr<Inspector> own_inspector;
    std::unique_ptr<Api> api;
    std::vector<std::unique_ptr<io::HttpServer>> http;
    std::unique_ptr<dns::DnsServer> dns_server;
    std::unique_ptr<io::Dialer> join_limit;
    std::unique_ptr<DiscoveryHost> discovery;
    std::unique_ptr<io::InterfaceWatch> watch;
    UsageHistory usage_history;  // only the thread of `measuring` uses it
    std::unique_ptr<Poller::Handle> usage_sampling;
    io::WorkerPool measuring{{.threads = 1, .queue_bytes_max = measurements_bytes_max}};
    io::WorkerPool serf_work{{.threads = 1, .queue_bytes_max = measurements_bytes_max}};
};

}  // namespace drover::agent
