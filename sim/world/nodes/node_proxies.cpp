// The check "mesh": a Connect proxy starts with a new bootstrap file, and keeps its token and its
// registration.

#include "sim/world/nodes/node_integrations.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

// Consul's program reads the proxy's registration with the token, and copies both into the file.
void NodeIntegrations::bootstrap(World& world, const consul_vault::BootstrapProxy& effect) const {
    const auto then = [node = node_, agent = world.nodes[node_].agent_incarnation(), effect](
                          World& later, const consul_vault::Answer& answer) {
        if (later.nodes[node].agent_incarnation() != agent) return;
        NodeIntegrations& self = later.nodes[node].integrations;
        if (answer.ok())
            self.bootstrap_files_[effect.task] = {effect.proxy_id, effect.token.secret, true};
        self.step(later, consul_vault::ProxyBootstrapped{
                             effect.id, answer.ok() ? Result<void>{} : answer.failure()});
    };
    world.external.send(world, node_, Product::consul,
                        {"GET", "/v1/agent/service/" + effect.proxy_id, effect.token.secret}, then);
}

void NodeIntegrations::check_proxy_start(World& world, const client::StartTask& start) {
    const std::string& kind = start.task->kind();
    if (!kind.starts_with("connect-") || kind.starts_with("connect-native:") || !is_running() ||
        !world.nodes[node_].is_current())
        return;
    world.judge("mesh");
    world.marks.add("consul.proxy_started");
    BootstrapFile& file = bootstrap_files_[consul_vault::name_of_task(start.key)];
    if (!std::exchange(file.is_fresh, false) ||
        kind.starts_with("connect-proxy:") != file.proxy_id.ends_with("-sidecar-proxy"))
        world.fail("mesh", start.key.task + " of " + start.allocation->name() +
                               " starts without a new bootstrap file of its own");
}

void NodeIntegrations::audit_proxies(World& world) {
    if (bootstrap_files_.empty()) return;
    for (const auto& [key, followed_at] : agent_.followed) {
        const auto file = bootstrap_files_.find(consul_vault::name_of_task(key));
        if (file != bootstrap_files_.end() && world.external.consul.was_revoked(file->second.token))
            world.fail("mesh",
                       "the token of the running proxy " + file->second.proxy_id + " is revoked");
    }
}

std::string NodeIntegrations::unregistered_proxy(const World& world) const {
    const SimulatedConsul& consul = world.external.consul;
    for (const auto& [key, followed_at] : agent_.followed) {
        const auto file = bootstrap_files_.find(consul_vault::name_of_task(key));
        if (file != bootstrap_files_.end() && consul.has_service_of(key.allocation) &&
            !consul.services().contains({node_, file->second.proxy_id}))
            return "the running proxy " + file->second.proxy_id + " is not registered";
    }
    return {};
}

}  // namespace drover::sim
