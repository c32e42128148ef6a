#include "agent/discovery/discovery_host.hpp"

#include <iterator>
#include <sstream>

#include "agent/cloud/aws.hpp"
#include "agent/cloud/key_services.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/os/run_program.hpp"
#include "engine/base/match.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "io/net/address.hpp"
#include "io/net/ip.hpp"
#include "io/runtime/cancel_scope.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using AddressList = std::vector<std::string>;

Result<AddressList> printed_words(const std::vector<std::string>& command,
                                  const std::atomic<bool>& stopping) {
    constexpr std::size_t error_bytes_max = 300;
    const io::CancelScope scope{[&] { return stopping.load(); }};
    const auto done = drivers::run_to_end(command, "", std::nullopt, std::chrono::seconds{30});
    if (!done) return tl::unexpected{done.error()};
    if (done->status != 0)
        return fail(Errc::internal, "the program has failed: " +
                                        clean_text(trimmed(done->errors), error_bytes_max));
    std::istringstream words{done->output};
    return AddressList{std::istream_iterator<std::string>{words}, {}};
}

Result<AddressList> look_up(const JoinSource& source, std::uint16_t port,
                            const std::atomic<bool>& stopping) {
    auto found = source.command.empty() ? cloud::tagged_instances(source.aws, stopping)
                                        : printed_words(source.command, stopping);
    if (!found) return found;
    for (std::string& address : *found) {
        const auto complete = io::complete_address(clean_text(address, 300), port);
        if (!complete) return tl::unexpected{complete.error()};
        address = *complete;
    }
    return found;
}

}  // namespace

DiscoveryHost::DiscoveryHost(const Config& config, Agent agent, Poller& poller)
    : agent_{std::move(agent)} {
    const JoinBlock& join = config.server.enabled ? config.server.join : config.client.join;
    const std::uint16_t port = config.server.enabled ? config.ports.serf : Ports{}.rpc;
    for (const JoinSource& source : agent_.addressing().sources) {
        add({source.command.empty() ? "provider=aws" : "exec=" + source.command.front(),
             join.retry_interval, join.retry_max},
            [this, source, port] { return look_up(source, port, stopping_); });
    }
    add_consul(config);
    if (agent_.read_platform)
        add({.name = "cloud " + config.cloud, .is_renewal = true, .is_once = true},
            [this] { return agent_.read_platform().map([] { return AddressList{}; }); });
    for (const KeyService& service : config.security.keyring.protection.services) {
        if (config.server.enabled && service.provider == "transit" &&
            cloud::setting(service.settings, "disable_renewal", "") != "true")
            add_renewal("the token of keyring \"transit\"",
                        [service] { return cloud::renew_token_of(service); });
    }
    if (sources_.empty()) return;
    engine_.emplace(sources_);
    polling_ = poller.begin([this] {
        step([this](Discovery::Effects& effects) {
            engine_->poll(io::now(), agent_.has_servers(), effects);
        });
        return Discovery::poll_interval;
    });
}

DiscoveryHost::~DiscoveryHost() {
    polling_.reset();
    stopping_ = true;
    work_.stop();
    if (consul_) consul_->withdraw();
}

void DiscoveryHost::add(Discovery::Source source, Lookup lookup) {
    sources_.push_back(std::move(source));
    lookups_.push_back(std::move(lookup));
}

void DiscoveryHost::add_renewal(std::string name, const std::function<Result<void>()>& renew,
                                bool is_quiet) {
    add({.name = std::move(name), .is_renewal = true, .is_quiet = is_quiet},
        [renew] { return renew().map([] { return AddressList{}; }); });
}

void DiscoveryHost::add_consul(const Config& config) {
    const auto cluster = external::own_consul(config);
    if (!cluster) return log(LogLevel::warn, "agent.discovery", cluster.error().message);
    consul_.emplace(config, *cluster, stopping_);
    const bool is_named = (config.external && config.external->consul.contains("default")) ||
                          !external::own_variable("CONSUL_HTTP_ADDR").empty();
    if (cluster->auto_advertise.value_or(
            !config.dev_mode && (is_named || config.takes_over || !config.has_join_addresses())))
        add_renewal(
            "the agent's registration in Consul",
            [this] { return consul_->advertise(agent_.addressing()); }, !is_named);
    const bool is_fallback = !external::joins_through_consul(config);
    if (is_fallback && (config.server.enabled || !cluster->client.auto_join.value_or(is_named)))
        return;
    add({.name = "discovery through Consul", .is_fallback = is_fallback},
        [this, tag = config.server.enabled ? "serf" : "rpc"] { return consul_->servers(tag); });
}

void DiscoveryHost::step(const std::function<void(Discovery::Effects&)>& change) {
    const auto call = [this](const Discovery::Call& one) {
        work_.deliver([this, source = one.source] {
            auto found = lookups_[source]();
            if (stopping_) return;
            step([&](Discovery::Effects& effects) {
                engine_->ended(io::now(), source, std::move(found), effects);
            });
        });
    };
    const std::lock_guard lock{mutex_};
    Discovery::Effects effects;
    change(effects);
    for (const auto& effect : effects) {
        std::visit(
            Match{call,
                  [&](const Discovery::UseServers& one) { agent_.use_servers(one.addresses); },
                  [&](const Discovery::GiveUp& one) { agent_.halt(one.reason); },
                  [](const Report& one) {
                      log(level_of(one.severity), "agent.discovery", one.text);
                  }},
            effect);
    }
}

}  // namespace drover::agent
