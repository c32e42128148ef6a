// The parts of a running agent and how they know each other: agent.cpp starts and ends them,
// agent_server.cpp is the way into a cluster, agent_backend.cpp is what the HTTP API asks.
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
#include "agent/config/addresses.hpp"
#include "agent/daemon/agent.hpp"
#include "agent/dns/dns_server.hpp"
#include "agent/log/rate_limited.hpp"
#include "agent/rpc/certificate.hpp"
#include "agent/rpc/dial_until_joined.hpp"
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
#include "io/http/http_server.hpp"
#include "io/net/interface_watch.hpp"
#include "io/runtime/poller.hpp"
#include "io/runtime/worker_pool.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

constexpr std::uint32_t protocol_version = 1;
constexpr std::size_t measurements_bytes_max = std::size_t{64} << 10;  // that wait for their turn

struct Agent::Impl : Backend, AgentOrders, TaskKeeper, GossipKeeper, Inspectable {
    Impl(Config told, OnHalt halt) : config_{std::move(told)}, on_halt{std::move(halt)} {}
    ~Impl() override;

    [[nodiscard]] Result<void> start();
    [[nodiscard]] Result<void> prepare_directories();
    [[nodiscard]] Result<void> choose_addresses();
    [[nodiscard]] Result<void> load_secrets();
    [[nodiscard]] Result<void> describe_server();
    [[nodiscard]] NodeService::Local local_services();
    [[nodiscard]] Result<io::TransportOptions> node_options();
    [[nodiscard]] Result<void> start_node_lines();
    [[nodiscard]] Result<void> start_transport();
    [[nodiscard]] Result<void> start_server();
    [[nodiscard]] Result<void> start_join();
    [[nodiscard]] Result<void> join_somebody(const Addressing& where);
    [[nodiscard]] Result<void> start_client();
    [[nodiscard]] Result<void> start_inspector();
    [[nodiscard]] Result<void> start_http();
    [[nodiscard]] Result<void> start_dns();
    [[nodiscard]] Result<void> limit_joining();
    void watch_interfaces();

    [[nodiscard]] std::string outsiders(const std::vector<Contact::Meeting>& meetings) const;
    void add_remote_servers(std::vector<Member>& members) const;
    void answer_regions_calls();
    [[nodiscard]] io::Handshake stranger();
    // TLS, the gossip key and the limits of a transport that listens on such a port or dials one.
    [[nodiscard]] io::TransportOptions options_for(AgentPort port) const;
    // Logs a refusal.
    [[nodiscard]] bool allows(const io::Peer& peer, PeerAct act);

    void found(const std::vector<membership::Card>& founders);
    void admit(const membership::Card& newcomer);
    void greeted(const membership::Card& from);
    void peer_event(const io::PeerEvent& event);
    void interfaces_changed(const io::Interfaces& now);
    void halt(const std::string& reason) const;

    // As others are told now; both change with the addresses of the machine.
    [[nodiscard]] Addressing addressing() const;
    [[nodiscard]] server::ServerInfoPtr self() const;
    [[nodiscard]] membership::Card card() const;

    Asked ask(server::RequestPtr request, OnResponse on_response) override;
    void abandon(Asked asked) override;
    [[nodiscard]] const Config& config() const override { return *current_config; }
    [[nodiscard]] Result<void> reload() override;
    bool forget_remote_server(const std::string& name) override;
    [[nodiscard]] std::string http_address() const;
    [[nodiscard]] AgentFacts facts() const override;
    [[nodiscard]] Uuid mint() override;
    [[nodiscard]] Result<JoinOutcome> join_servers(const std::vector<std::string>& told) override;
    [[nodiscard]] Result<KeyringReport> order_keyring(const KeyringOrder& order) override;
    [[nodiscard]] bool offer(std::function<void()> work) override;
    [[nodiscard]] bool offer_parsing(std::function<void()> work) override;
    [[nodiscard]] bool offer_serf_work(std::function<void()> work) override;
    std::unique_ptr<Reading> read_files(const Uuid& node, FileRequest request,
                                        FileReceiver receiver) override;
    std::unique_ptr<Reading> fulfil(const Uuid& node, TaskWish wish,
                                    FileReceiver receiver) override;
    [[nodiscard]] LocalFiles find_files(const FileRequest& request) const;
    void fulfil_here(const TaskWish& wish, FileReceiver receiver);
    std::unique_ptr<RunningCommand> run(const Uuid& node, CommandWish wish,
                                        CommandReceiver receiver) override;
    [[nodiscard]] io::Target way_to(const Uuid& node) const;

    Config config_;  // as at the start
    LoadConfig load_config;
    std::mutex reload_mutex;
    // One for each reload after which the files differed: a request may still read an earlier one.
    std::vector<std::unique_ptr<const Config>> reloaded_configs;
    std::atomic<const Config*> current_config{&config_};
    OnHalt on_halt;
    std::string dev_directory;  // ours alone; removed at the end
    Uuid node_id;
    std::mutex prng_mutex;
    Prng prng{0};
    io::Interfaces interfaces;       // of the watch's thread, once that runs
    mutable std::mutex place_mutex;  // guards the two below
    Addressing addressing_;
    server::ServerInfoPtr self_;
    // Members of other clusters, by their Raft id, and since when they greet; none: that was said.
    // Of the thread on which servers greet.
    std::map<std::uint64_t, std::optional<Instant>> foreigners;

    // In the order of their building; taken down the other way round.
    Rounds rounds;  // readers of logs use it, and outlive it
    const PeerRights rights{config_.region, config_.protection.tls.verify_server_hostname};
    SeldomLog refusals{"rpc"};
    std::unique_ptr<OwnCertificate> certificate;    // null without TLS
    std::shared_ptr<GossipKeyring> gossip_keyring;  // null without a gossip key
    std::unique_ptr<ServerHost> server;
    std::unique_ptr<NodeService> logs;
    std::unique_ptr<NodeLines> node_lines;  // of an agent that is server and node
    std::unique_ptr<io::Transport> transport;
    std::unique_ptr<NodeProofs> node_proofs;  // of a server with TLS and access control
    std::unique_ptr<ServerLink> link;
    std::shared_ptr<OtherRegions> other_regions;  // null without `join`
    std::unique_ptr<Join> join;
    std::unique_ptr<ClientHost> client;
    struct Inspecting;
    std::unique_ptr<Inspector> own_inspector;
    std::unique_ptr<Api> api;
    std::vector<std::unique_ptr<io::HttpServer>> http;
    std::unique_ptr<dns::DnsServer> dns_server;
    std::unique_ptr<JoinLimit> join_limit;
    std::unique_ptr<io::InterfaceWatch> watch;
    io::WorkerPool measuring{{.threads = 1, .queue_bytes_max = measurements_bytes_max}};
    io::WorkerPool serf_work{{.threads = 1, .queue_bytes_max = measurements_bytes_max}};
};

}  // namespace drover::agent
