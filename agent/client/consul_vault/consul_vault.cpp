// See consul_vault.hpp. This file holds startup, shutdown and service registration.
#include "agent/client/consul_vault/consul_vault.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/consul_vault/parts.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace {

constexpr Duration signing_timeout = std::chrono::seconds{15};
constexpr Duration external_timeout = std::chrono::seconds{2};

external::SignIdentity signing_as(const schema::Node& node, const std::string& region,
                                  AskServer ask) {
    schema::Request envelope;
    envelope.set_region(region);
    envelope.set_timeout_ns(signing_timeout.count());
    envelope.mutable_authentication()->set_node_id(node.id());
    envelope.mutable_authentication()->set_node_secret(node.secret_id());
    envelope.mutable_host_call()->set_name(secrets::workload_identity_call);
    return [ask = std::move(ask), envelope](const external::Json& workload,
                                            std::function<void(Result<std::string>)> then) {
        auto request = std::make_shared<schema::Request>(envelope);
        request->mutable_host_call()->set_payload(schema::print_json(workload));
        ask(request, signing_timeout,
            [then = std::move(then)](const client::ResponsePtr& response, const std::string& why) {
                if (!response) return then(fail(Errc::timed_out, why));
                if (!response->has_failure()) return then(response->host_answer());
                const auto& failure = response->failure();
                then(fail(static_cast<Errc>(failure.code()), failure.message()));
            });
    };
}

void call_once_true(external::HttpLoop& loop, const std::function<bool()>& is_true,
                    const std::function<void(bool)>& then) {
    if (is_true()) return then(true);
    loop.after(std::chrono::milliseconds{10}, [=, &loop] { call_once_true(loop, is_true, then); });
}

}  // namespace

ConsulVault::Parts::Parts(const Config& config, ExternalClusters usable,
                          external::SignIdentity sign)
    : clusters{std::move(usable)},
      alloc_dir{config.alloc_dir()},
      templates{config.client.templates},
      around{loop, clusters, config.client_dir() + "/external", warnings},
      logins{around, std::move(sign)} {
    for (const external::Json& record : external::ConsulServices::records_in(around).load_all()) {
        const auto token = external::Token::of(external::member(record, "Token"));
        if (!token) continue;
        // In a record, an empty namespace means Consul's default namespace, not the one in the
        // agent's configuration.
        const std::string space = token->space.empty() ? "default" : token->space;
        if (auto* const found = services_in(token->cluster, space)) found->restore(record);
    }
}

external::ConsulServices* ConsulVault::Parts::services_in(const std::string& cluster,
                                                          std::string space) {
    const auto found = clusters.consul.find(cluster);
    if (found == clusters.consul.end()) return nullptr;
    if (space.empty()) space = found->second.space;
    // Consul's community edition rejects every request that names a namespace.
    if (space == "default") space.clear();
    return &services.try_emplace({cluster, space}, around, logins, found->second, space)
                .first->second;
}

external::ConsulServices* ConsulVault::Parts::services_of(const client::CheckTarget& target) {
    for (auto& [place, one] : services) {
        if (place.first == target.consul_cluster && one.wants(target.instance_id)) return &one;
    }
    return nullptr;
}

ConsulVault::ConsulVault(std::unique_ptr<Parts> parts) : parts_{std::move(parts)} {}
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
    auto parts = std::make_unique<Parts>(config, std::move(*clusters),
                                         signing_as(node, config.region, std::move(ask)));
    if (parts->has_clusters()) parts->loop.start();
    return std::unique_ptr<ConsulVault>{new ConsulVault{std::move(parts)}};
}

ConsulVault::Variables ConsulVault::first_attributes() {
    if (!parts_->has_clusters()) return {};
    const auto ask = [this](std::function<void(Variables)> then) {
        parts_->finder.when_known(external_timeout, std::move(then));
    };
    return parts_->loop.await<Variables>(ask, {}).value_or(Variables{});
}

void ConsulVault::begin(Hooks hooks, std::set<std::string> allocations) {
    parts_->loop.post([&parts = *parts_, hooks = std::move(hooks), known = std::move(allocations)] {
        parts.hooks = hooks;
        parts.finder.follow(hooks.on_attributes);
        parts.tokens.begin({hooks.watch_end, [&parts](const external::TaskName& task) {
                                parts.secrets.forget(task);
                            }});
        for (auto& [place, services] : parts.services) services.withdraw_all_but(known);
    });
}

void ConsulVault::leave() {
    if (!parts_->has_clusters()) return;
    const auto begin_leaving = [&parts = *parts_](const std::function<void(bool)>& then) {
        parts.tokens.release_all();
        for (auto& [place, services] : parts.services) services.withdraw_all_but({});
        const auto has_left = [&parts] {
            return parts.logins.is_idle() &&
                   std::ranges::all_of(parts.services,
                                       [](const auto& one) { return one.second.is_empty(); });
        };
        call_once_true(parts.loop, has_left, then);
    };
    (void)parts_->loop.await<bool>(begin_leaving, {}, external_timeout);
}

void ConsulVault::stop() { parts_->loop.stop(); }

void ConsulVault::announce(client::AnnounceServices services) {
    parts_->loop.post([&parts = *parts_, all = std::move(services)] {
        std::map<external::ConsulServices*, std::vector<client::ServiceInstancePtr>> wanted;
        for (const client::ServiceInstancePtr& one : all.instances)
            wanted[parts.services_in(one->service.cluster(), one->service.namespace_())].push_back(
                one);
        for (auto& [place, in_place] : parts.services)
            in_place.announce(all.allocation, wanted[&in_place]);
    });
}

void ConsulVault::ask_status(client::CheckTargetPtr target, OnResult then) {
    parts_->loop.post([&parts = *parts_, target = std::move(target), then = std::move(then)] {
        if (auto* const services = parts.services_of(*target))
            return services->ask_status(*target, then);
        then({client::ProbeResult::Outcome::refused, 0, "the service is not registered in Consul"});
    });
}

void ConsulVault::report_script_result(client::CheckTargetPtr target, client::ProbeResult result) {
    parts_->loop.post([&parts = *parts_, target = std::move(target), result = std::move(result)] {
        if (auto* const services = parts.services_of(*target))
            services->report_script_result(*target, result);
    });
}

}  // namespace drover::agent
