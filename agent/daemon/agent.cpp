#include "agent/daemon/agent.hpp"

#include <stdlib.h>

#include <filesystem>
#include <utility>

#include "agent/client/fingerprint/node.hpp"
#include "agent/client/ignored_options.hpp"
#include "agent/config/release.hpp"
#include "agent/config/tls.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/daemon/data_dir.hpp"
#include "agent/daemon/server_dir.hpp"
#include "agent/daemon/shutdown_drain.hpp"
#include "agent/log/log.hpp"
#include "agent/migration/takeover.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/server.pb.h"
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

std::string told(const Addressing& addresses) {
    return "HTTP at " + addresses.http.advertised + ", RPC at " + addresses.rpc.advertised +
           ", serf at " + addresses.serf.advertised;
}

// reset() would clear the pointer first, while threads that the destructor joins still read it.
template <class Part>
void destroy_then_clear(std::unique_ptr<Part>& part) {
    std::default_delete<Part>{}(part.get());
    (void)part.release();  // NOLINT(bugprone-unused-return-value): it is deleted
}

}  // namespace

Result<std::unique_ptr<Agent>> Agent::start(Config config, OnHalt on_halt, LoadConfig load_config) {
    auto impl = std::make_unique<Impl>(std::move(config), std::move(on_halt));
    impl->load_config = std::move(load_config);
    if (auto started = impl->start(); !started) return tl::unexpected{started.error()};
    return std::unique_ptr<Agent>{new Agent{std::move(impl)}};
}

Agent::Agent(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
Agent::~Agent() = default;

const Config& Agent::config() const { return impl_->config(); }
std::string Agent::http_address() const { return impl_->http_address(); }
Addressing Agent::addressing() const { return impl_->addressing(); }
std::shared_ptr<const schema::Node> Agent::node() const {
    return impl_->client ? impl_->client->node().complete_within(node_patience) : nullptr;
}

void Agent::leave(Duration patience) {
    if (const auto& drain = config().client.drain_on_shutdown; drain && impl_->client) {
        if (const auto drained = drain_own_node(*impl_, impl_->client->node().id(), *drain);
            !drained)
            log(LogLevel::warn, "client", drained.error().message + "; tasks may keep running");
    }
    if (impl_->server) impl_->server->leave(patience);
}

void Agent::reload() { (void)impl_->reload(); }

Agent::Impl::~Impl() {
    watch.reset();
    join_limit.reset();
    discovery.reset();
    dns_server.reset();
    if (logs) logs->close();  // streams of other agents use the inspector, the pools and the node
    if (own_inspector) own_inspector->stop();
    if (api) api->finish_streams();
    if (client) client->task_sockets().serve_with(nullptr);
    http.clear();
    usage_sampling.reset();
    measuring.stop();
    serf_work.stop();
    api.reset();
    if (reverse_connections) reverse_connections->stop();
    client.reset();
    // A dev agent is the only server of its cluster: no other one could take over leadership.
    if (server && !config_.dev_mode) server->step_aside(hand_over_patience);
    if (server) server->on_membership({});
    if (server) server->regions().connect(nullptr);
    join.reset();
    // The transport's handlers use the server; the server's thread uses the transport.
    if (server) server->stop();
    if (node_authenticator) node_authenticator->stop();
    destroy_then_clear(transport);
    node_authenticator.reset();
    logs.reset();
    link.reset();
    server.reset();
    if (dev_directory.empty()) return;
    (void)drivers::remove_tree(dev_directory);  // it unmounts the secrets of tasks
}

Result<void> Agent::Impl::start() {
    // The engines need them; reading takes as long as opening the store.
    const io::BackgroundCall<void> zones{[] { (void)io::time_zones(); }};
    using Part = Result<void> (Impl::*)();
    for (const Part part :
         {&Impl::prepare_directories, &Impl::choose_addresses, &Impl::load_secrets,
          &Impl::describe_server, &Impl::start_transport, &Impl::start_server, &Impl::start_client,
          &Impl::start_inspector, &Impl::start_http, &Impl::start_dns, &Impl::limit_joining,
          &Impl::start_discovery}) {
        if (auto done = (this->*part)(); !done) return done;
    }
    watch_interfaces();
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

// ---- the addresses of this machine

Result<void> Agent::Impl::choose_addresses() {
    if (auto read = io::read_interfaces()) {
        interfaces = std::move(*read);
    } else {
        log(LogLevel::warn, "agent",
            read.error().message + "; set bind_addr to an address that others can reach");
    }
    auto found = find_addresses(config_, interfaces, io::has_ipv6());
    if (!found) return tl::unexpected{found.error()};
    addressing_ = std::move(*found);
    for (const auto& warning : addressing_.warnings) log(LogLevel::warn, "agent", warning);
    for (const auto& warning : security_warnings(config_, addressing_))
        log(LogLevel::warn, "agent", warning);
    return {};
}

void Agent::Impl::watch_interfaces() {
    auto started = io::InterfaceWatch::start(
        interfaces, [this](const io::Interfaces& now) { interfaces_changed(now); });
    if (started) {
        watch = std::move(*started);
    } else {
        log(LogLevel::warn, "agent",
            started.error().message + "; restart this agent when they change");
    }
}

Addressing Agent::Impl::addressing() const {
    const std::lock_guard lock{address_mutex};
    return addressing_;
}

server::ServerInfoPtr Agent::Impl::self() const {
    const std::lock_guard lock{address_mutex};
    return self_;
}

void Agent::Impl::interfaces_changed(const io::Interfaces& now) {
    const Addressing before = addressing();
    auto settled = io::settled(interfaces, now);
    if (!settled) {  // connections over what has gone are closed all the same
        log(LogLevel::warn, "agent", "this machine has no address that others could reach now");
        return transport->moved(server ? before.rpc.advertised : std::string{});
    }
    interfaces = std::move(*settled);
    auto found = find_addresses(config_, interfaces, io::has_ipv6());
    if (!found) return log(LogLevel::warn, "agent", found.error().message);
    if (found->rpc.listen != before.rpc.listen && server) {
        log(LogLevel::warn, "agent",
            "this agent is still listening at " + before.rpc.listen.front() +
                ": restart it to listen at " + found->rpc.listen.front());
    }
    found->http.listen = before.http.listen;
    found->rpc.listen = before.rpc.listen;
    found->serf.listen = before.serf.listen;
    {
        const std::lock_guard lock{address_mutex};
        addressing_ = *found;
        if (self_) {
            auto info = std::make_shared<schema::ServerInfo>(*self_);
            info->set_address(found->rpc.advertised);
            info->set_serf_address(found->serf.advertised);
            info->set_http_address(found->http.advertised);
            self_ = std::move(info);
        }
    }
    const bool has_moved = told(*found) != told(before);
    if (has_moved) {
        log(LogLevel::info, "agent",
            "the addresses of this machine have changed; the agent now advertises: " +
                told(*found));
    }
    transport->moved(server ? found->rpc.advertised : std::string{});
    if (server && has_moved) server->moved(self());
    if (join && has_moved) join->moved(card());
    if (client) client->node().moved(found->http.advertised);
}

}  // namespace drover::agent
