// The check "leases". No token, lease or Consul service outlives its task by more than the retries
// explain. No running task keeps an expired secret, unless a fault has hindered its renewal.
#include <algorithm>

#include "sim/world/nodes/node_integrations.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using std::chrono::seconds;

constexpr Duration audit_interval = std::chrono::milliseconds{500};
// The time that a node gets to react while nothing fails.
constexpr Duration reaction_time = seconds{2};
// The longest backoff of a revocation, plus one timeout.
constexpr Duration revocation_backoff = seconds{30} + external_timeout;
// A service and its token stay this long after a registration whose outcome is unknown: 15 seconds,
// and then until the next periodic pass.
constexpr Duration late_registration_time = seconds{25};
// A secret that has expired during a fault is replaced this soon after the fault's end.
constexpr Duration replacement_backoff = std::chrono::minutes{3};
constexpr Duration harmless_drift = audit_interval / 20;
constexpr Duration usual_signing_time = std::chrono::milliseconds{200};

// A group's service belongs to all tasks of its allocation.
bool has_owner_ended(const NodeProcess& node, const consul_vault::TaskName& owner) {
    const Uuid id = Uuid::from_text(owner.first).value_or(Uuid{});
    if (!owner.second.empty()) return node.has_task_ended(id, owner.second);
    const auto all = node.brief_allocations();
    const auto held = std::ranges::find(all, id, &client::AllocationSummary::id);
    return held == all.end() || std::ranges::all_of(held->tasks, [&](const auto& task) {
               return node.has_task_ended(id, task.name);
           });
}

const schema::Vault* running_vault_block(const NodeProcess& node, const client::TaskKey& key) {
    const NodeTasks::Task* const task = node.tasks.find(key);
    return task != nullptr && task->running && task->definition ? &task->definition->vault()
                                                                : nullptr;
}

}  // namespace

void NodeIntegrations::audit(World& world) {
    note_delays(world);
    audit_grants(world);
    audit_secrets(world);
    audit_proxies(world);
    world.nodes[node_].after(world, audit_interval, [](World& later, NodeProcess& node) {
        node.integrations.audit(later);
    });
}

bool NodeIntegrations::has_clock_jumped(const World& world) {
    const Endpoint self = world.endpoint_of_node(node_);
    const Duration error = world.wall(self) - world.wall();
    const Duration back = world.hardware[self].clock.stepped_back();
    const Duration change = std::chrono::abs(error - std::exchange(agent_.clock_error, error));
    return std::exchange(agent_.clock_stepped_back, back) != back || change > harmless_drift;
}

void NodeIntegrations::check_token_change(World& world, const client::TaskFilesChanged& change) {
    agent_.unapplied_changes.erase(change.key);
    const schema::Vault* const block = running_vault_block(world.nodes[node_], change.key);
    if (block == nullptr) return;
    world.judge("stop-cause");
    std::vector<std::string> signals;
    if (block->change_mode() == "signal") signals.push_back(block->change_signal());
    if (change.restart == (block->change_mode() == "restart") && change.signals == signals) return;
    world.fail("stop-cause", "allocation " + change.key.allocation.text() +
                                 " does not react to a new token as its vault block says");
}

void NodeIntegrations::note_delays(const World& world) {
    const bool waits_for_servers = std::ranges::any_of(agent_.signings, [&](const auto& one) {
        return world.now() - one.second > usual_signing_time;
    });
    const Hardware& hardware = world.hardware[world.endpoint_of_node(node_)];
    const Instant slowed_until =
        std::max({world.nodes[node_].resumes_at(), hardware.cpu.until, hardware.disk.until});
    if (world.now() <= slowed_until) agent_.ended.clear();
    if (has_clock_jumped(world) || waits_for_servers || world.now() <= slowed_until ||
        world.nodes[node_].disk.is_full(world.now()))
        agent_.disturbed_at = world.now();
}

std::vector<NodeIntegrations::HeldGrant> NodeIntegrations::held_grants(const World& world) const {
    std::vector<HeldGrant> held;
    const auto add = [&](const char* kind, const std::string& id, Product product,
                         const Grant& grant) {
        if (grant.node != node_ || !grant.known_since) return;
        // A registration may take effect after its agent has died.
        if (lost_records_at_ && *grant.known_since <= *lost_records_at_ + external_timeout) return;
        held.push_back({kind + id + " of allocation " + grant.task.first, product, &grant});
    };
    for (const auto& [secret, token] : world.external.vault.tokens()) {
        if (token.lease.ends > world.now()) add("Vault's ", secret, Product::vault, token.grant);
    }
    for (const auto& [secret, grant] : world.external.consul.tokens())
        add("Consul's ", secret, Product::consul, grant);
    for (const auto& [key, service] : world.external.consul.services())
        add("the Consul service ", key.second, Product::consul, service.grant);
    return held;
}

void NodeIntegrations::audit_grants(World& world) {
    const std::vector<HeldGrant> grants = held_grants(world);
    if (grants.empty()) return agent_.ended.clear();
    std::map<consul_vault::TaskName, Instant> ended;
    for (const HeldGrant& held : grants) {
        const consul_vault::TaskName& task = held.grant->task;
        if (!has_owner_ended(world.nodes[node_], task)) continue;
        const Instant ended_at = ended[task] =
            agent_.ended.try_emplace(task, world.now()).first->second;
        Instant due = std::max(ended_at, *held.grant->known_since);
        const Instant disturbed = world.external.disturbed_until(held.product);
        if (held.product == Product::consul)
            due = std::max(
                due, std::max({disturbed, agent_.started_at, world.nodes[node_].resumes_at()}) +
                         late_registration_time);
        if (disturbed > ended_at - reaction_time)
            due = std::max(due, disturbed) + revocation_backoff;
        if (world.now() > due + reaction_time)
            world.fail("leases", held.name + " outlives its task");
    }
    agent_.ended = std::move(ended);
}

std::vector<std::string> NodeIntegrations::secrets_of(const World& world,
                                                      const client::TaskKey& key) const {
    const auto token = token_files_.find(consul_vault::name_of_task(key));
    if (token == token_files_.end()) return {};
    std::vector<std::string> secrets{token->second};
    if (auto lease = world.nodes[node_].templates.text_of(key)) secrets.push_back(*lease);
    return secrets;
}

void NodeIntegrations::audit_secrets(World& world) {
    const Instant disturbed =
        std::max(agent_.disturbed_at, world.external.disturbed_until(Product::vault));
    for (const auto& [key, followed_at] : agent_.followed) {
        if (world.now() < followed_at + reaction_time) continue;
        for (const std::string& secret : secrets_of(world, key)) {
            const SimulatedVault::Lease lease = world.external.vault.lease_of(secret);
            if (lease.ends > world.now()) continue;
            // A renewal right after a fault cannot save a lease whose token is about to end.
            if (lease.renewed_at <= disturbed + reaction_time &&
                world.now() - std::max(disturbed, lease.ends) < replacement_backoff)
                continue;
            if (world.nodes[node_].templates.is_replacing(key, secret)) continue;
            world.fail("leases", "allocation " + key.allocation.text() + " keeps " + secret +
                                     ", which has expired although nothing has failed");
        }
    }
}

std::string NodeIntegrations::overdue_work(const World& world) const {
    if (!is_running()) return {};
    for (const client::TaskKey& key : agent_.unapplied_changes) {
        const schema::Vault* const block = running_vault_block(world.nodes[node_], key);
        if (block != nullptr && block->change_mode() != "noop")
            return "allocation " + key.allocation.text() + " has not reacted to its new token";
    }
    for (const auto& [key, followed_at] : agent_.followed) {
        for (const std::string& secret : secrets_of(world, key)) {
            if (world.external.vault.lease_of(secret).ends <= world.now())
                return "allocation " + key.allocation.text() + " keeps the expired " + secret;
        }
    }
    for (const HeldGrant& held : held_grants(world)) {
        const Uuid allocation = Uuid::from_text(held.grant->task.first).value_or(Uuid{});
        // The restart policy of a job file may delay a task again and again.
        if (world.scenario.has_job_files && !has_owner_ended(world.nodes[node_], held.grant->task))
            continue;
        if (!world.nodes[node_].tasks.runs_any_of(allocation))
            return held.name + " remains, although its task does not run";
    }
    return unregistered_proxy(world);
}

}  // namespace drover::sim
