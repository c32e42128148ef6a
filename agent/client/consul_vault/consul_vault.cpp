// See consul_vault.hpp. This file holds startup, shutdown and service registration.
#include "agent/client/consul_vault/consul_vault.hpp"

#include <utility>

#include "agent/client/consul_vault/engine_host.hpp"

namespace drover::agent {
namespace {

constexpr Duration external_timeout = std::chrono::seconds{2};

}  // namespace

ConsulVault::ConsulVault(std::unique_ptr<external::EngineHost> host, TemplateRules templates)
    : host_{std::move(host)}, templates_{std::move(templates)} {}
ConsulVault::~ConsulVault() = default;

Result<std::unique_ptr<ConsulVault>> ConsulVault::start(const Config& config,
                                                        const schema::Node& node, AskServer ask) {
    auto clusters = external::usable_clusters(config);
    if (!clusters) return tl::unexpected{clusters.error()};
    if (config.external) {
        for (const auto& [name, cluster] : config.external->vault) {
            if (cluster.enabled) continue;
            log(LogLevel::warn, "client.external",
                "vault \"" + name + "\" has no effect without enabled = true");
        }
    }
    auto host =
        std::make_unique<external::EngineHost>(config, std::move(*clusters), node, std::move(ask));
    return std::unique_ptr<ConsulVault>{new ConsulVault{std::move(host), config.client.templates}};
}

ConsulVault::Variables ConsulVault::first_attributes() {
    host_->wait_until([](const auto& engine) { return engine.fingerprint().is_complete(); },
                      external_timeout);
    return host_->attributes();
}

void ConsulVault::begin(Hooks hooks, std::set<std::string> allocations) {
    host_->strand().post(
        [&host = *host_, hooks = std::move(hooks), known = std::move(allocations)] {
            host.begin({hooks.on_attributes, hooks.watch_end, hooks.act}, {known});
        });
}

void ConsulVault::leave() {
    host_->post(consul_vault::Leave{});
    host_->wait_until(&consul_vault::Integrations::has_left, external_timeout);
}

void ConsulVault::stop() { host_->loop().stop(); }

void ConsulVault::announce(client::AnnounceServices services) { host_->post(std::move(services)); }

void ConsulVault::ask_status(client::CheckTargetPtr target, OnResult then) {
    host_->strand().post([&host = *host_, target = std::move(target), then = std::move(then)] {
        host.read_check({0, target}, then);
    });
}

void ConsulVault::report_script_result(client::CheckTargetPtr target, client::ProbeResult result) {
    host_->post(consul_vault::ScriptCheckEnded{std::move(target), std::move(result)});
}

}  // namespace drover::agent
