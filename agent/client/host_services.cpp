// Carries out the client engine's effects for services: health probes and Consul registrations.
#include <utility>

#include "agent/client/checks/prober.hpp"
#include "agent/client/client_host.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/fingerprint/container_runtimes.hpp"
#include "engine/consul_vault/fingerprint.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::agent {

Result<void> ClientHost::prepare_external() {
    auto started = ConsulVault::start(config_, node_.initial(), ask_);
    if (!started) return tl::unexpected{started.error()};
    external_ = std::move(*started);
    consul_vault::set_attributes(node_.initial(), external_->first_attributes());
    return {};
}

void ClientHost::begin_external(std::set<std::string> allocations) {
    const auto on_attributes = [this](const ConsulVault::Variables& attributes) {
        node_.update([&](schema::Node& node) { consul_vault::set_attributes(node, attributes); });
    };
    external_->begin(
        {on_attributes,
         [this](const Uuid& allocation, const std::string& task, std::function<void()> on_end) {
             return engine_.watch_end(allocation, task, std::move(on_end));
         },
         [this](client::TaskFilesChanged change) { engine_.deliver(std::move(change)); }},
        std::move(allocations));
}

void ClientHost::run_probe(client::RunProbe&& effect) {
    const client::CheckTargetPtr target = std::move(effect.target);
    const bool is_script = target->check.type() == "script";
    auto on_result = [this, target, is_script,
                      key = std::move(effect.key)](client::ProbeResult result) {
        if (target->consul_cluster && is_script) external_->report_script_result(target, result);
        engine_.deliver(client::ProbeEnded{key, std::move(result)});
    };
    if (target->consul_cluster && !is_script)
        return external_->ask_status(target, std::move(on_result));
    prober_->run(target, std::move(on_result));
}

}  // namespace drover::agent
