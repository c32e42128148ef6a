// Carries out the client engine's effects for services: health probes and Consul registrations.
#include <utility>

#include "agent/client/checks/prober.hpp"
#include "agent/client/client_host.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/fingerprint/container_runtimes.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_attributes.hpp"

namespace drover::agent {

void ClientHost::prepare_prober() {
    prober_ = std::make_unique<Prober>(
        [this](const Uuid& allocation, const std::string& name, const drivers::ExecCommand& command,
               drivers::ExecReceiver receiver) -> Result<std::unique_ptr<drivers::ExecSession>> {
            const auto task = running_task(allocation, name);
            if (!task) return tl::unexpected{task.error()};
            drivers::Driver* const driver = drivers_.find(task->driver);
            if (driver == nullptr)
                return fail(Errc::not_found, "this node no longer has the driver " + task->driver);
            return driver->exec(*task, command, std::move(receiver));
        });
}

Result<void> ClientHost::prepare_external() {
    auto started = ConsulVault::start(config_, *node_, ask_);
    if (!started) return tl::unexpected{started.error()};
    external_ = std::move(*started);
    schema::set_attributes(*node_, external_->first_attributes());
    return {};
}

void ClientHost::begin_external(std::set<std::string> allocations) {
    const auto on_attributes = [this](const ConsulVault::Variables& attributes) {
        const std::lock_guard lock{node_mutex_};
        auto node = std::make_shared<schema::Node>(*node_);
        schema::set_attributes(*node, attributes);
        if (node->SerializeAsString() == node_->SerializeAsString()) return;
        node_ = std::move(node);
        engine_->deliver(client::NodeChanged{node_});
    };
    external_->begin(
        {on_attributes,
         [this](const Uuid& allocation, const std::string& task, std::function<void()> on_end) {
             return watch_end(allocation, task, std::move(on_end));
         },
         [this](client::TaskFilesChanged change) { engine_->deliver(std::move(change)); }},
        std::move(allocations));
}

void ClientHost::run_probe(client::RunProbe&& effect) {
    const client::CheckTargetPtr target = std::move(effect.target);
    const bool is_script = target->check.type() == "script";
    auto on_result = [this, target, is_script,
                      key = std::move(effect.key)](client::ProbeResult result) {
        if (target->consul_cluster && is_script) external_->report_script_result(target, result);
        engine_->deliver(client::ProbeEnded{key, std::move(result)});
    };
    if (target->consul_cluster && !is_script)
        return external_->ask_status(target, std::move(on_result));
    prober_->run(target, std::move(on_result));
}

void ClientHost::announce_services(client::AnnounceServices&& effect) {
    external_->announce(std::move(effect));
}

void ClientHost::tell_checks(const Uuid& allocation, OnChecks on_checks) {
    check_results_.ask(allocation, std::move(on_checks));
    engine_->deliver(client::TimePassed{});  // triggers an engine step, which answers
}

}  // namespace drover::agent
