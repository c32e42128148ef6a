#include "agent/daemon/agent.hpp"

#include <stdlib.h>

#include <filesystem>
#include <utility>

#include "agent/client/fingerprint/node.hpp"
#include "agent/client/ignored_options.hpp"
#include "agent/daemon/backend.hpp"
#include "agent/daemon/data_dir.hpp"
#include "agent/daemon/debug.hpp"
#include "agent/daemon/dns.hpp"
#include "agent/daemon/http_port.hpp"
#include "agent/daemon/server_dir.hpp"
#include "agent/daemon/shutdown_drain.hpp"
#include "agent/discovery/discovery_host.hpp"
#include "agent/log/log.hpp"
#include "agent/migration/takeover.hpp"
#include "agent/server/migration_token.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/base/text.hpp"
#include "io/disk/durable_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/runtime/background.hpp"
#include "io/runtime/clock.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr Duration hand_over_patience = std::chrono::seconds{1};
constexpr Duration node_patience = std::chrono::seconds{2};

// A dev agent forgets everything, so it gets a directory of its own and never touches what another
// agent may have left in a configured one.
Result<std::string> make_dev_directory(const fs::path& parent) {
    if (auto made = io::make_directories(parent); !made) return tl::unexpected{made.error()};
    const auto number = io::entropy_seed();
    if (!number) return tl::unexpected{number.error()};
    const std::string path =
        (parent / ("drover-dev-" + std::to_string(*number % 1'000'000'000))).generic_string();
    if (os::make_directory(path, drivers::private_directory)) return path;
    return fail(Errc::internal, path + ": cannot be created; check that the folder is writable");
}

}  // namespace

// Starts the parts, connects them, and stops them. A part knows only those that are declared before
// it, and reaches later ones through callbacks.
struct Agent::Impl {
    Impl(Config config, OnHalt halt, LoadConfig load_config)
        : config_{std::move(config)},
          settings{config_, std::move(load_config)},
          on_halt{std::move(halt)} {}
    ~Impl();

    [[nodiscard]] Result<void> start();
    [[nodiscard]] Result<void> prepare_directories();
    [[nodiscard]] Result<void> choose_addresses() { return own_addresses.choose(); }
    [[nodiscard]] Result<void> load_secrets() { return security.load(poller); }
    [[nodiscard]] Result<void> open_server();
    [[nodiscard]] Result<void> start_transport();
    [[nodiscard]] Result<void> start_server();
    [[nodiscard]] Result<void> start_client();
    [[nodiscard]] Result<void> start_http();
    [[nodiscard]] Result<void> start_dns();
    [[nodiscard]] Result<void> limit_joining();
    [[nodiscard]] Result<void> start_discovery();
    void stop_parts();

    [[nodiscard]] AgentBackend::Parts parts();
    void addresses_changed(OwnAddresses::Change change);
    void halt(const std::string& reason) const;

    Config config_;  // as at startup; prepare_directories() completes it before a part reads it
    LiveConfig settings;
    OnHalt on_halt;
    std::string dev_directory;  // a private temporary directory, removed at shutdown
    Uuid node_id;
    drivers::UniqueFd nomad_lock;  // keeps Nomad's client from starting beside this one
    OwnAddresses own_addresses{config_};
    Poller poller;  // log readers use the poller, and may outlive it
    PortSecurity security{config_};
    WorkQueues work;
    std::unique_ptr<ServerHost> server;

    // start_transport() creates these five together.
    std::unique_ptr<RpcPort> rpc;
    std::unique_ptr<SerfPort> serf;
    std::unique_ptr<LocalClient> client;
    std::unique_ptr<StreamRouter> streams;
    std::unique_ptr<AgentBackend> backend;

    std::unique_ptr<Inspector> inspector;
    std::unique_ptr<HttpPort> http;
    std::unique_ptr<dns::DnsServer> dns_server;
    std::unique_ptr<io::Dialer> join_limit;
    std::unique_ptr<DiscoveryHost> discovery;
};

Result<std::unique_ptr<Agent>> Agent::start(Config config, OnHalt on_halt, LoadConfig load_config) {
    auto impl =
        std::make_unique<Impl>(std::move(config), std::move(on_halt), std::move(load_config));
    if (auto started = impl->start(); !started) return tl::unexpected{started.error()};
    return std::unique_ptr<Agent>{new Agent{std::move(impl)}};
}

Agent::Agent(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
Agent::~Agent() = default;

const Config& Agent::config() const { return impl_->settings.current(); }
std::string Agent::http_address() const {
    const Addressing where = addressing();
    const bool is_exact =
        config().ports.http == 0 || where.http.listen.front().starts_with("unix://");
    return is_exact ? impl_->http->address() : where.http.advertised;
}
Addressing Agent::addressing() const { return impl_->own_addresses.current(); }
std::shared_ptr<const schema::Node> Agent::node() const {
    ClientHost* const client = impl_->client->host();
    return client ? client->node().complete_within(node_patience) : nullptr;
}

void Agent::leave(Duration patience) {
    ClientHost* const client = impl_->client->host();
    if (const auto& drain = config().client.drain_on_shutdown; drain && client) {
        if (const auto drained = drain_own_node(*impl_->backend, client->node().id(), *drain);
            !drained)
            log(LogLevel::warn, "client", drained.error().message + "; tasks may keep running");
    }
    if (impl_->server) impl_->server->leave(patience);
}

void Agent::reload() { (void)impl_->backend->reload(); }

Agent::Impl::~Impl() {
    if (backend) stop_parts();
    if (dev_directory.empty()) return;
    (void)drivers::remove_tree(dev_directory);  // it unmounts the secrets of tasks
}

// Work stops from the outside in: the sources of requests, the client, the server, and last the
// transport, which they all use. A failed start ends here too, so the later parts may be missing.
void Agent::Impl::stop_parts() {
    own_addresses.stop_watching();
    join_limit.reset();
    discovery.reset();
    dns_server.reset();
    streams->close();
    if (inspector) inspector->stop();
    if (http) http->close();
    client->stop_sampling();
    work.stop();
    http.reset();
    rpc->close_reverse_connections();
    client->stop();
    // A dev agent is the only server of its cluster: no other one could take over leadership.
    if (server && !config_.dev_mode) server->step_aside(hand_over_patience);
    serf->close();
    if (server) server->stop();
    rpc->close();
    streams.reset();
    rpc.reset();
    server.reset();
}

Result<void> Agent::Impl::start() {
    // The engines need them; reading takes as long as opening the store.
    const io::BackgroundCall<void> zones{[] { (void)io::time_zones(); }};
    using Part = Result<void> (Impl::*)();
    for (const Part part :
         {&Impl::prepare_directories, &Impl::choose_addresses, &Impl::load_secrets,
          &Impl::open_server, &Impl::start_transport, &Impl::start_server, &Impl::start_client,
          &Impl::start_http, &Impl::start_dns, &Impl::limit_joining, &Impl::start_discovery}) {
        if (auto done = (this->*part)(); !done) return done;
    }
    own_addresses.watch([this](OwnAddresses::Change change) { addresses_changed(change); });
    return {};
}

void Agent::Impl::halt(const std::string& reason) const {
    log(LogLevel::error, "agent", reason);
    on_halt(reason);
}

Result<void> Agent::Impl::prepare_directories() {
    if (config_.name.empty()) {
        config_.name = repaired_utf8(os::system_names().host);
        if (config_.name.empty()) return fail(Errc::internal, "the host has no name; set `name`");
    }
    if (config_.dev_mode) {
        auto directory = make_dev_directory(config_.data_dir.empty() ? fs::temp_directory_path()
                                                                     : fs::path{config_.data_dir});
        if (!directory) return tl::unexpected{directory.error()};
        config_.data_dir = dev_directory = *directory;
    }
    if (auto linked = link_server_folder(config_); !linked) return linked;
    if (auto made = prepare_data_dir(config_); !made)
        return fail(Errc::internal, "data_dir " + config_.data_dir +
                                        ": cannot be created: " + made.error().message);
    if (config_.client.enabled) {
        auto lock = take_over_from_nomad(config_);
        if (!lock) return tl::unexpected{lock.error()};
        nomad_lock = std::move(*lock);
        const auto id = load_node_identity(config_);
        if (!id) return tl::unexpected{id.error()};
        node_id = *id;
        for (const std::string& key : ignored_client_keys(config_))
            log(LogLevel::warn, "client", "client." + key + " has no effect: it needs Linux");
    }
    return {};
}

Result<void> Agent::Impl::open_server() {
    if (!config_.server.enabled) return {};
    if (auto guarded = guard_raft_version(config_); !guarded) return guarded;
    const auto identity = load_server_identity(config_.server_dir());
    if (!identity) return tl::unexpected{identity.error()};
    own_addresses.describe_server(identity->id, identity->raft_id);
    auto opened = ServerHost::open(config_, own_addresses.self(), on_halt);
    if (!opened) return tl::unexpected{opened.error()};
    server = std::move(*opened);
    serve_migration_token_checks(server->front_end());
    return {};
}

AgentBackend::Parts Agent::Impl::parts() {
    return {node_id,      settings, own_addresses, poller,  security, work,
            server.get(), *rpc,     *serf,         *client, *streams};
}

Result<void> Agent::Impl::start_transport() {
    rpc = std::make_unique<RpcPort>(config_, node_id, server.get(), security);
    serf = std::make_unique<SerfPort>(config_, server.get(), own_addresses, security);
    client = std::make_unique<LocalClient>(config_, work);
    streams = std::make_unique<StreamRouter>(node_id, poller, *rpc, *client);
    backend = std::make_unique<AgentBackend>(parts());
    streams->open(config_, backend->inspector);
    return rpc->open(own_addresses, work, std::bind_front(&StreamRouter::serve, streams.get()));
}

Result<void> Agent::Impl::start_server() {
    return serf->open(
        {&rpc->transport(), std::bind_front(&StreamRouter::serve, streams.get()), on_halt});
}

// This step also prepares the HTTP API's backend, so it runs on an agent without a client too.
Result<void> Agent::Impl::start_client() {
    if (auto prepared = backend->prepare(); !prepared) return prepared;
    if (!config_.client.enabled) return {};
    auto open_data = [this](const Uuid& node, const Uuid& allocation, io::StreamHandlers handlers) {
        return rpc->transport().open_stream(
            rpc->route_to(node),
            opening_for_migration(node, allocation, node_credential(config_, node_id)),
            std::move(handlers));
    };
    return client->start(
        own_addresses.current().http.advertised,
        rpc->ask_for_client(std::bind_front(&AgentBackend::follow_servers, backend.get())),
        std::move(open_data), poller);
}

Result<void> Agent::Impl::start_http() {
    inspector = start_inspector(*backend, parts());
    backend->inspector = inspector.get();  // from here on, other agents' streams reach the client
    http = std::make_unique<HttpPort>(*backend, client->host());
    return http->open(config_, own_addresses.current(), security);
}

Result<void> Agent::Impl::start_dns() {
    if (!config_.dns.enabled) return {};
    auto started =
        start_dns_server(config_, own_addresses.interfaces(), node_id, server.get(), *rpc);
    if (!started) return tl::unexpected{started.error()};
    dns_server = std::move(*started);
    return {};
}

// Implements retry_max: an agent that is not in a cluster yet gives up after that many rounds.
Result<void> Agent::Impl::limit_joining() {
    const JoinBlock& block = server ? config_.server.join : config_.client.join;
    const Addressing where = own_addresses.current();
    const auto& addresses = server ? where.retry_join : where.servers;
    if (block.retry_max == 0 || addresses.empty() || !where.sources.empty() ||
        (server && server->storage().has_state()))
        return {};
    auto dialer = io::Dialer::start(
        security.dial_options(server ? AgentPort::serf : AgentPort::rpc),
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
    ServerLink* const link = rpc->link();
    ClientHost* const host = client->host();
    const auto use_servers = [this, link](const std::vector<std::string>& addresses) {
        serf->greet(addresses);
        if (link && !link->has_server()) link->turn_to(addresses);
    };
    std::function<Result<void>()> read_platform;
    if (host && host->node().lacks_platform())
        read_platform = [host] { return host->node().retry_platform(); };
    discovery = std::make_unique<DiscoveryHost>(
        config_,
        DiscoveryHost::Agent{
            [this] { return own_addresses.current(); },
            [this, link] { return server ? server->peers().leader() != 0 : link->has_server(); },
            use_servers, [this](const std::string& reason) { halt(reason); }, read_platform},
        poller);
    return {};
}

void Agent::Impl::addresses_changed(OwnAddresses::Change change) {
    const Addressing where = own_addresses.current();
    rpc->moved(where);
    if (change == OwnAddresses::Change::none_left) return;
    if (server && change == OwnAddresses::Change::moved) {
        server->peers().moved(own_addresses.self());
        serf->moved();
    }
    if (ClientHost* const host = client->host()) host->node().moved(where.http.advertised);
}

}  // namespace drover::agent
